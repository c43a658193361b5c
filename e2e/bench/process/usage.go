package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Own is the memory in bytes that is the server's alone, without files.
func (s *Server) Own() int64 { return memory(s.cmd.Process.Pid, "RssAnon:") }

// RSS is the memory of a process in bytes, with the parts of files that it uses.
func RSS(pid int) int64 { return memory(pid, "VmRSS:") }

// Peak is the most memory that the server has had resident, in bytes; 0 once it has ended.
func (s *Server) Peak() int64 { return memory(s.cmd.Process.Pid, "VmHWM:") }

func memory(pid int, kind string) int64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // ended: 0
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) > 1 && f[0] == kind {
			kb, _ := strconv.ParseInt(f[1], 10, 64)
			return kb << 10
		}
	}
	return 0
}

// CPU is how long the threads of a process ran, to the nanosecond.
func CPU(pid int) time.Duration {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
	var sum time.Duration
	for _, name := range threads {
		text, _ := os.ReadFile(name) // ended meanwhile
		ran, _, _ := bytes.Cut(text, []byte(" "))
		n, _ := strconv.ParseInt(string(ran), 10, 64)
		sum += time.Duration(n)
	}
	return sum
}

// Spent is how long this process and its running children ran.
func Spent() time.Duration {
	sum := CPU(os.Getpid())
	threads, _ := filepath.Glob("/proc/self/task/*/children") // the pattern is valid
	for _, name := range threads {
		text, _ := os.ReadFile(name) // ended meanwhile
		for child := range strings.FieldsSeq(string(text)) {
			pid, _ := strconv.Atoi(child)
			sum += CPU(pid)
		}
	}
	return sum
}
