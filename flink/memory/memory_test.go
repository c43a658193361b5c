package memory_test

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink/memory"
)

const mib = 1 << 20

type settings = map[string]string

func TestPartsThatAJobSetsAreTaken(t *testing.T) {
	_, faults := memory.DivideTaskManager(2048*mib, "", settings{
		"taskmanager.memory.jvm-metaspace.size": "512mb", "taskmanager.memory.task.off-heap.size": "128 MB", "taskmanager.memory.managed.size": "0.2g",
	})
	if len(faults) != 1 || faults[0].Key != "taskmanager.memory.managed.size" {
		t.Errorf("a size that Flink does not read: %v", faults)
	}
	m, faults := memory.DivideTaskManager(2048*mib, "", settings{
		"taskmanager.memory.jvm-metaspace.size": "512mb", "taskmanager.memory.task.off-heap.size": "128 MB",
		"taskmanager.memory.network.min": "200m", "taskmanager.memory.managed.fraction": "0.25", "taskmanager.memory.task.heap.size": "300m",
	})
	// The JVM itself has 204 MiB: so Flink's whole is 2048-512-204 = 1332.
	if len(faults) > 0 || m.Metaspace != 512 || m.TaskOffHeap != 128 || m.Network != 200 || m.Managed != 333 || m.TaskHeap != 300 || m.Sum() != 2048 {
		t.Errorf("%+v %v", m, faults)
	}
	jm, faults := memory.DivideJobManager(1024*mib, "", settings{"jobmanager.memory.jvm-metaspace.size": "400m", "jobmanager.memory.off-heap.size": "256m"})
	if len(faults) > 0 || jm.Metaspace != 400 || jm.Direct != 256 || jm.Sum() != 1024 {
		t.Errorf("%+v %v", jm, faults)
	}
}

// TestManagedMemoryServesStateOutsideTheHeap also where nothing but the program says so.
func TestManagedMemoryServesStateOutsideTheHeap(t *testing.T) {
	for _, tc := range []struct {
		class     string
		settings  settings
		low, high int64 // of 1728 MiB
	}{
		{"", settings{"state.backend.type": "rocksdb"}, 518, 518},
		{"", settings{"state.backend.type": "hashmap"}, 86, 86},
		{"", settings{"execution.runtime-mode": "BATCH"}, 518, 518},
		{"org.apache.flink.client.python.PythonDriver", nil, 518, 518},
		{memory.PythonRunner, nil, 518, 518},
		{"com.example.ChoosesInCode", nil, 250, 450},
	} {
		m, faults := memory.DivideTaskManager(1728*mib, tc.class, tc.settings)
		if len(faults) > 0 || m.Managed < tc.low || m.Managed > tc.high || m.TaskHeap < 400 {
			t.Errorf("%s %v: %+v %v", tc.class, tc.settings, m, faults)
		}
	}
}

var named = regexp.MustCompile(`at least (\d+)Mi`)

// TestARefusalNamesAnAmountThatIsEnough, and the least one.
func TestARefusalNamesAnAmountThatIsEnough(t *testing.T) {
	rocksdb := settings{"state.backend.type": "rocksdb"}
	for _, tc := range []struct {
		declared int64
		settings settings
	}{
		{100, rocksdb},
		{256, rocksdb},
		{300, rocksdb},
		{512, settings{"taskmanager.memory.jvm-metaspace.size": "512m"}},
		{512, settings{"taskmanager.memory.managed.fraction": "0.6", "taskmanager.memory.network.fraction": "0.3"}},
		{512, settings{"taskmanager.memory.task.heap.size": "10g"}},
	} {
		divide := func(n int64) []memory.Fault {
			_, faults := memory.DivideTaskManager(n*mib, "", tc.settings)
			return faults
		}
		faults := divide(tc.declared)
		if len(faults) != 1 || !named.MatchString(faults[0].Remedy) {
			t.Fatalf("%d MiB with %v: %v", tc.declared, tc.settings, faults)
		}
		enough, _ := strconv.ParseInt(named.FindStringSubmatch(faults[0].Remedy)[1], 10, 64)
		if len(divide(enough)) > 0 || len(divide(enough-1)) == 0 {
			t.Errorf("%d MiB with %v: told to take %d: %v, one less: %v", tc.declared, tc.settings, enough, divide(enough), divide(enough-1))
		}
	}
	if _, faults := memory.DivideTaskManager(512*mib, "", settings{"taskmanager.memory.managed.fraction": "0.6", "taskmanager.memory.network.fraction": "0.5"}); len(faults) != 1 {
		t.Errorf("fractions above the whole: %v", faults)
	}
}

func TestPartsAreNeverMoreThanDeclared(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		given := settings{}
		for _, key := range []string{
			"taskmanager.memory.task.heap.size", "taskmanager.memory.task.off-heap.size", "taskmanager.memory.managed.size", "taskmanager.memory.network.min",
			"taskmanager.memory.network.max", "taskmanager.memory.jvm-metaspace.size", "taskmanager.memory.jvm-overhead.max",
			"jobmanager.memory.heap.size", "jobmanager.memory.off-heap.size", "jobmanager.memory.jvm-overhead.min",
		} {
			if rapid.IntRange(0, 3).Draw(t, "set") == 0 {
				given[key] = fmt.Sprintf("%dm", rapid.IntRange(1, 600).Draw(t, key))
			}
		}
		if rapid.Bool().Draw(t, "fraction") {
			given["taskmanager.memory.managed.fraction"] = fmt.Sprint(rapid.Float64Range(0, 0.99).Draw(t, "managed"))
		}
		declared := rapid.Int64Range(1, 64<<10).Draw(t, "declared")
		if m, faults := memory.DivideTaskManager(declared*mib, "", given); len(faults) == 0 {
			if m.Sum() != declared || min(m.TaskHeap, m.FrameworkHeap, m.FrameworkOffHeap, m.Network, m.Metaspace, m.Overhead, m.Managed+1, m.TaskOffHeap+1) <= 0 {
				t.Fatalf("%v: %+v is %d of %d MiB", given, m, m.Sum(), declared)
			}
		}
		if m, faults := memory.DivideJobManager(declared*mib, "", given); len(faults) == 0 {
			if m.Sum() != declared || min(m.Heap, m.Direct, m.Metaspace, m.Overhead) <= 0 {
				t.Fatalf("%v: %+v is %d of %d MiB", given, m, m.Sum(), declared)
			}
		}
	})
}

// TestWhatAReleaseTookStillStarts with nothing said about the parts.
func TestTheLeastMemoryIsEnough(t *testing.T) {
	if _, faults := memory.DivideTaskManager(memory.MinTaskManager, "", nil); len(faults) > 0 {
		t.Error(faults)
	}
	if _, faults := memory.DivideJobManager(memory.MinJobManager, "", nil); len(faults) > 0 {
		t.Error(faults)
	}
}

func TestOpenMemoryGrowsWithThePartsThatAJobSets(t *testing.T) {
	if jm, tm := memory.DefaultJobManager("", nil), memory.DefaultTaskManager("", settings{"state.backend.type": "rocksdb"}); jm != "512Mi" || tm != "512Mi" {
		t.Errorf("without parts: %s and %s", jm, tm)
	}
	if jm := memory.DefaultJobManager(memory.PythonRunner, nil); jm != "576Mi" {
		t.Errorf("a JobManager beside a program in Python has %s", jm)
	}
	if tm := memory.DefaultTaskManager(memory.PythonRunner, nil); tm != "1024Mi" {
		t.Errorf("a TaskManager beside functions in Python has %s", tm)
	}
	if jm := memory.DefaultJobManager("", settings{"jobmanager.memory.jvm-metaspace.size": "512m"}); jm != "1024Mi" {
		t.Errorf("a JobManager with 384 MiB more metaspace has %s", jm)
	}
	if tm := memory.DefaultTaskManager("", settings{"taskmanager.memory.managed.size": "wrong"}); tm != "512Mi" {
		t.Errorf("a size that cannot be read gives %s", tm)
	}
}

func TestClassesHaveRoomInASmallProcess(t *testing.T) {
	for _, c := range []struct {
		name                    string
		declared                int64
		program                 string
		settings                settings
		jobManager, taskManager int64 // metaspace, in MiB
	}{
		{"by default", 512, "", nil, 208, 124},
		{"Python beside it", 576, memory.PythonRunner, nil, 208, 124},
		{"a larger one has more anyway", 2048, "", nil, 384, 256},
		{"the smallest needs its heap", 320, "", nil, 128, 91},
		{"a heap that is set", 512, "", settings{"jobmanager.memory.heap.size": "260m", "taskmanager.memory.task.heap.size": "150m"}, 128, 102},
		{"a metaspace that is set", 512, "", settings{"jobmanager.memory.jvm-metaspace.size": "100m", "taskmanager.memory.jvm-metaspace.size": "90m"}, 100, 90},
	} {
		t.Run(c.name, func(t *testing.T) {
			jm, jobManagers := memory.DivideJobManager(c.declared*mib, c.program, c.settings)
			tm, taskManagers := memory.DivideTaskManager(c.declared*mib, c.program, c.settings)
			if len(jobManagers)+len(taskManagers) > 0 {
				t.Fatal(jobManagers, taskManagers)
			}
			if jm.Metaspace != c.jobManager || tm.Metaspace != c.taskManager || jm.Sum() != c.declared || tm.Sum() != c.declared {
				t.Errorf("got %+v and %+v", jm, tm)
			}
		})
	}
}
