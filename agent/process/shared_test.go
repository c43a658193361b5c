package process_test

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// sharing is the launch of a job that shares a Flink, and the run of that.
func sharing(uid string, tasks int32) (flink.Launch, flink.Run) {
	l := launch(uid, 1, tasks)
	l.Spec.ShareWith = "small"
	return l, flink.Run{UID: share.UID(l.Tenant, l.Spec), Term: 1, Run: 1}
}

func TestEachJobOfASharedFlinkHasItsOwnJarsAndDirectories(t *testing.T) {
	w := newWorld(t)
	r := w.agent()
	l, shared := sharing("u1", 1)
	w.write(filepath.Join(w.cfg.Dir, "usrlib", "connector.jar"), "connector")
	l.Spec.Files = []flink.File{{Path: "rules.json", Content: "{}"}}
	l.Spec.Jar.Libraries = []flink.Library{{URI: "local:///opt/flink/usrlib/connector.jar"}}
	l.Spec.FlinkConfiguration = map[string]string{"pipeline.name": "$(WATERWHEEL_FILES)"}
	m, err := r.Join(t.Context(), shared, l)
	if err != nil {
		t.Fatal(err)
	}
	in := filepath.Join(w.cfg.Dir, "runs", shared.Name())
	if got, err := os.ReadFile(filepath.Join(in, "upload", "flink-web-upload", m.Seat.Jar)); err != nil || string(got) != "PK" {
		t.Errorf("its JobManager finds %q, %v", got, err)
	}
	for key, want := range map[string]string{
		"execution.checkpointing.dir": "file://" + w.cfg.Dir + "/state/default/u1/t1/r1/checkpoints", "pipeline.name": in + "/files", "heartbeat.timeout": "",
	} {
		if got := m.Seat.Settings[key]; got != want {
			t.Errorf("%s: %q, want %q", key, got, want)
		}
	}
	if _, err := os.Stat(filepath.Join(w.cfg.Dir, "state", "default", "u1", "t1", "r1", "checkpoints")); err != nil {
		t.Error(err)
	}
	paths := strings.Split(m.Seat.Settings["pipeline.classpaths"], ";")
	for _, path := range paths {
		u, err := url.Parse(path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(u.Path); err != nil {
			t.Error(err)
		}
	}
	if len(paths) != 3 { // the library, and the two jars of usrlib
		t.Errorf("class path: %v", paths)
	}
	if all, err := w.agent().Members(t.Context()); err != nil || len(all) != 1 || all[0].Launch.Run != l.Run || all[0].Seat.Jar != m.Seat.Jar {
		t.Errorf("the next agent knows %+v, %v", all, err)
	}
	if err := r.Leave(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	if all, err := r.Members(t.Context()); err != nil || len(all) != 0 {
		t.Errorf("after it left: %+v, %v", all, err)
	}
}

func TestASharedFlinkGrowsWithoutARestart(t *testing.T) {
	w := newWorld(t)
	r := w.agent()
	l, shared := sharing("u1", 1)
	one := share.Launch(shared, []flink.Launch{l})
	w.ensure(r, one)
	more, _ := sharing("u2", 2)
	three := share.Launch(shared, []flink.Launch{l, more})
	w.ensure(r, three)
	s := w.observe(r, one)
	if s.TaskManagersAlive() != 3 || s.JobManager.ID != "jm-1" || s.Memory != three.Spec.MemoryBytes() {
		t.Errorf("%d TaskManagers, JobManager %s, %d bytes of %d", s.TaskManagersAlive(), s.JobManager.ID, s.Memory, three.Spec.MemoryBytes())
	}
	if _, room, err := r.Observe(t.Context(), ""); err != nil || room.MemoryUsed != three.Spec.MemoryBytes() {
		t.Errorf("%d bytes are in use, %v", room.MemoryUsed, err)
	}
	if runs, err := r.Shared(t.Context()); err != nil || len(runs) != 1 || runs[0] != shared {
		t.Errorf("%v, %v", runs, err)
	}
	w.end(r, one)
}

func TestTheSeatOfAJobNamesItsDownloads(t *testing.T) {
	l, shared := sharing("u1", 1)
	l.Spec.Jar.URI, l.Spec.Connectors = "org.a:b:1", []string{"kafka"}
	m, err := newWorld(t).agent().Join(t.Context(), shared, l)
	if jars := m.Seat.Settings[flink.OptionJars]; err != nil || !strings.Contains(jars, "org/a/b/1/b-1.jar") || !strings.Contains(jars, "kafka-clients") {
		t.Errorf("%s, %v", jars, err)
	}
}
