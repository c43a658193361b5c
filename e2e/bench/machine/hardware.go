package machine

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// Hardware is a line about this machine.
func Hardware() string {
	memory, _, _ := strings.Cut(valueOf("/proc/meminfo", "MemTotal"), " ")
	var kb float64
	fmt.Sscan(memory, &kb) //nolint:errcheck // 0 then
	return fmt.Sprintf("%d × %s, %.0f GB, Linux, %s", runtime.NumCPU(), valueOf("/proc/cpuinfo", "model name"), kb/(1<<20), runtime.Version())
}

// valueOf is the first value of a name in a file of lines such as "name : value".
func valueOf(file, name string) string {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return "unknown"
}

// Usage is what the processors did since the machine started: all of them, and this program with the programs that it started
// and that have ended.
type Usage struct {
	at        time.Time
	all, ours time.Duration
}

// Now is the usage at this moment.
func Now() Usage {
	u := Usage{at: time.Now()}
	text, _ := os.ReadFile("/proc/stat")
	var name string
	var user, nice, system, idle, wait, irq, softirq, steal int64
	fmt.Sscan(string(text), &name, &user, &nice, &system, &idle, &wait, &irq, &softirq, &steal) //nolint:errcheck // nothing is known then
	u.all = time.Duration(user+nice+system+irq+softirq+steal) * (time.Second / 100)
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var r syscall.Rusage
		if syscall.Getrusage(who, &r) == nil {
			u.ours += time.Duration(r.Utime.Nano() + r.Stime.Nano())
		}
	}
	return u
}

// Others is the part of the processors, in percent, that other work took since then.
func (u Usage) Others() float64 {
	now := Now()
	others := (now.all - u.all) - (now.ours - u.ours)
	return max(0, 100*others.Seconds()/now.at.Sub(u.at).Seconds()/float64(runtime.NumCPU()))
}
