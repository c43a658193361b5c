package doctor

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// Host is what an agent needs of a host on which its runs are processes.
type Host struct {
	Dir   string            // of the agent
	Java  string            // the java binary; "": from PATH
	Flink map[string]string // home of a distribution by version

	JavaVersion int // 0: not known
}

// HostChecks look at this host.
func HostChecks(h Host) []Check {
	return []Check{
		{What: "java", Look: func(context.Context) []Finding { return []Finding{h.java()} }},
		{What: "Flink", Look: func(context.Context) []Finding { return h.flink() }},
		{What: "directory", Look: func(context.Context) []Finding { return []Finding{h.dir()} }},
	}
}

func (h Host) java() Finding {
	name := h.Java
	if name == "" {
		name = "java"
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return Finding{Fail, "java", err.Error(), "install Java 11 or newer, or set runtime.java to its binary"}
	}
	if h.JavaVersion > plugins.NewestJava {
		return Finding{
			Warn, "java", fmt.Sprintf("%s is Java %d, on which Flink's file systems for buckets fail", path, h.JavaVersion),
			"if jobs use a bucket, set runtime.java to Java 17 or 21",
		}
	}

	return Finding{OK, "java", path, ""}
}

func (h Host) flink() []Finding {
	var found []Finding
	for _, version := range slices.Sorted(maps.Keys(h.Flink)) {
		what, home := "Flink "+version, h.Flink[version]
		jars, err := fs.Glob(os.DirFS(filepath.Join(home, "lib")), "flink-dist*.jar")
		if err != nil || len(jars) == 0 {
			found = append(found, Finding{Fail, what, fmt.Sprintf("no lib/flink-dist*.jar in %s", home), "set runtime.flink to the directory of an unpacked Flink distribution"})
			continue
		}
		found = append(found, Finding{OK, what, home, ""})
	}

	return found
}

// dir looks whether the directory, or the one that it will be made in, is there.
func (h Host) dir() Finding {
	info, err := os.Stat(h.Dir)
	if err != nil {
		info, err = os.Stat(filepath.Dir(h.Dir))
	}
	switch {
	case err != nil:
		return Finding{Fail, "directory", err.Error(), "create the parent directory of dir and let the agent write there"}
	case !info.IsDir():
		return Finding{Fail, "directory", h.Dir + " is a file, not a directory", "set dir to another path"}
	}

	return Finding{OK, "directory", h.Dir, ""}
}
