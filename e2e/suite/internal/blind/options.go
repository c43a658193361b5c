package blind

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Option is an option of Flink, with the values that would change it.
type Option struct {
	Key    string
	Values []string
}

// ReadOptions lists the options of the Flink whose jars are in lib. inEffect is the configuration of the running job.
func ReadOptions(ctx context.Context, lib string, inEffect map[string]string) ([]Option, error) {
	jar, err := Build(ctx, lib)
	if err != nil {
		return nil, err
	}
	jdk, err := flinkdist.FindJDK(ctx, flinkdist.Runtime, nil)
	if err != nil {
		return nil, err
	}
	jars, err := fs.Glob(os.DirFS(lib), "flink-*.jar")
	if err != nil {
		return nil, err
	}
	args := []string{"-XX:TieredStopAtLevel=1", "-cp", jar + ":" + filepath.Join(lib, "*"), "dev.waterwheel.e2e.OptionValues"}
	for _, name := range jars {
		if !unusedJar.MatchString(name) {
			args = append(args, filepath.Join(lib, name))
		}
	}
	out, err := run.Command(ctx, jdk.Java, args...).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("list the options of Flink: %w\n%s", err, out)
	}
	options := parseOptions(string(out), inEffect)
	if len(options) == 0 {
		return nil, fmt.Errorf("the jars in %s declare no options", lib)
	}
	return options, nil
}

var (
	// unusedJar matches the jars with options of SQL and its tables, which the job does not have.
	unusedJar = regexp.MustCompile(`^flink-(table|connector|csv|json)`)
	// endpoint matches keys whose drawn value could make Flink use a socket or a file that is not the test's.
	endpoint = regexp.MustCompile(`\b(port|host|hostname|address|url|dir|path)s?$|bind`)
)

func parseOptions(list string, inEffect map[string]string) (options []Option) {
	for line := range strings.SplitSeq(list, "\n") {
		columns := strings.Split(line, "\t")
		if len(columns) < 4 || columns[0] != "option" {
			continue
		}
		key, isText, present := columns[1], columns[2] == "String", columns[3]
		mayNameAService := isText && weight(key) == 1
		if endpoint.MatchString(key) || mayNameAService {
			continue
		}
		if value, set := inEffect[key]; set {
			present = value
		}
		if values := slices.DeleteFunc(columns[4:], func(v string) bool { return strings.EqualFold(v, present) }); len(values) > 0 {
			options = append(options, Option{key, values})
		}
	}
	return options
}

// weights say how often an option is drawn. The first prefix that matches counts; all other options have 1.
var weights = []struct {
	prefix string
	weight int
}{
	// These large families would crowd out the others.
	{"state.backend.rocksdb.metrics.", 2},
	{"state.backend.forst.", 2},
	{"state.changelog.dstl.", 2},

	{"state.", 20},
	{"execution.checkpointing.", 40},
	{"execution.state-recovery.", 40},
	{"pipeline.", 40}, // has the serializers
}

func weight(key string) int {
	for _, w := range weights {
		if strings.HasPrefix(key, w.prefix) {
			return w.weight
		}
	}
	return 1
}

// Setting is an option with one value. The zero Setting sets nothing.
type Setting struct{ Key, Value string }

// WaivesExactlyOnce reports whether the setting itself tells Flink to give up exactly-once or checkpoints.
func (s Setting) WaivesExactlyOnce() bool {
	switch s.Key {
	case "execution.checkpointing.mode":
		return !strings.EqualFold(s.Value, "EXACTLY_ONCE")
	case "execution.runtime-mode": // the job's source is bounded, so AUTOMATIC means BATCH
		return !strings.EqualFold(s.Value, "STREAMING")
	}
	return strings.HasSuffix(s.Key, ".approximate-local-recovery") && strings.EqualFold(s.Value, "true")
}
