package flink

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// Bounds of a spec.
const (
	MaxSpecBytes     = 256 << 10
	MaxPathBytes     = 4 << 10 // of a snapshot
	MaxParallelism   = 1024
	MaxSlots         = 64
	MaxArgs          = 256
	MaxLabels        = 64
	MinCheckpointing = 100 * time.Millisecond
	MaxCheckpointing = 24 * time.Hour
)

// Fault is one thing wrong with a job, what stands there, and what would be right.
type Fault struct {
	Field  string // path of the manifest, such as spec.parallelism
	Value  string // shortened when long, hidden when it may be a secret
	Remedy string
}

// String is the fault in one line.
func (f Fault) String() string {
	if f.Value == "" {
		return f.Field + ": " + f.Remedy
	}
	return fmt.Sprintf("%s: %q: %s", f.Field, f.Value, f.Remedy)
}

var (
	nameForm       = regexp.MustCompile(`^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$`)
	labelKeyForm   = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`)
	labelValueForm = regexp.MustCompile(`^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$`)
	classForm      = regexp.MustCompile(`^[\p{L}_$][\p{L}\p{N}_$]*(\.[\p{L}_$][\p{L}\p{N}_$]*)*$`)
	keyForm        = regexp.MustCompile(`^[A-Za-z0-9$]([-A-Za-z0-9_.$]*[A-Za-z0-9_$])?$`)
	imageForm      = regexp.MustCompile(`^[a-z0-9][A-Za-z0-9._:/@-]{0,511}$`)
)

// storageSchemes are the schemes under which Flink keeps and reads state.
var storageSchemes = []string{"file", "s3", "s3a", "s3p", "gs", "abfs", "abfss", "wasb", "wasbs", "hdfs", "viewfs", "oss"}

// Validate names every fault of a job at once, in the order of the manifest;
// none means that it may be taken. What Default fills in may be left open.
// Whether the tenant and the cluster exist is the caller's to ask.
func Validate(tenant, name string, labels map[string]string, s Spec) []Fault {
	return validateApplied(faults{}, tenant, name, labels, s)
}

func validateApplied(f faults, tenant, name string, labels map[string]string, s Spec) []Fault {
	f.list = validate(f, tenant, name, labels, s)
	f.scriptFields(s)
	return f.list
}

// ValidateTaken is Validate for a job that a hub has taken already. A secret or a setting
// without effect is no fault: an earlier version took it, and the job must go on.
func ValidateTaken(tenant, name string, labels map[string]string, s Spec) []Fault {
	return validate(faults{taken: true}, tenant, name, labels, s)
}

func validate(f faults, tenant, name string, labels map[string]string, s Spec) []Fault {
	if !nameForm.MatchString(name) {
		f.add("metadata.name", name, nameRemedy)
	}
	f.list = append(f.list, ValidateTenant("metadata.tenant", tenant)...)
	f.labels(labels)
	if n := size(labels, s); n > MaxSpecBytes {
		f.add("spec", "", fmt.Sprintf("is %d bytes, must be at most %d: put large data into the jar or into files", n, MaxSpecBytes))
		return f.list // the rest would only repeat megabytes
	}
	s = Default(s)
	f.place(s)
	f.runtime(s)
	f.program(s)
	f.connectors(s)
	f.shape(s)
	f.state(s)
	f.configuration(s)
	f.surroundings(s)
	if s.StartFrom.Snapshot != "" {
		f.location("spec.startFrom.snapshot", s.StartFrom.Snapshot)
	}
	f.oneOf("spec.switch", s.Switch, SwitchWarm, SwitchSavepoint, SwitchCold)
	if s.Rescale != "" {
		f.oneOf("spec.rescale", s.Rescale, RescaleAuto, RescaleMayRepeat, RescaleNewRun)
	}
	f.stateChange(s)
	if s.Rollback != "" {
		f.oneOf("spec.rollback", s.Rollback, RollbackAuto, RollbackNever)
	}
	if s.Check != "" {
		f.oneOf("spec.check", s.Check, CheckAuto, CheckNever)
	}
	if s.Settle != "" {
		f.duration("spec.settle", s.Settle, MinSettle, MaxSettle)
	}
	f.optimize(s)
	f.snapshots(s.Snapshots)
	f.tuning(s)
	f.failover(s)
	return f.list
}

// ValidateTenant holds the name of a tenant.
func ValidateTenant(field, name string) []Fault {
	var f faults
	if !nameForm.MatchString(name) {
		f.add(field, name, nameRemedy)
	}
	return f.list
}

const nameRemedy = "must be 1 to 45 of a-z, 0-9 and -, starting with a letter and not ending with -"

// faults collects; each method looks at one part of a job.
type faults struct {
	list   []Fault
	taken  bool                   // the job was taken before: idle and secret add nothing
	stored func(what string) bool // see excused; nil: the job is new
}

// add is the only way into the list, so that no fault repeats a secret.
func (f *faults) add(field, value, remedy string) {
	switch {
	case credentialIn(value) != "":
		value = masked(value)
	case len(value) > 120:
		value = strings.ToValidUTF8(value[:100], "") + "…"
	}
	f.list = append(f.list, Fault{Field: field, Value: strings.ToValidUTF8(value, "\uFFFD"), Remedy: remedy})
}

// idle adds a fault of a setting that would be taken without effect.
func (f *faults) idle(field, value, remedy string) {
	if !f.excused(field + "\n" + value + "\n" + remedy) {
		f.add(field, value, remedy)
	}
}

// text checks what holds for every text: it is UTF-8, one line, and no secret.
func (f *faults) text(field, value string) bool {
	return !f.secret(field, value, credentialIn(value)) && f.oneLine(field, value)
}

func (f *faults) oneLine(field, value string) bool {
	if hasControls(value) {
		f.add(field, value, "must be one line of UTF-8 without control characters")
		return false
	}
	return true
}

// hasControls reports whether a line holds what is no text in UTF-8.
func hasControls(line string) bool {
	return !utf8.ValidString(line) || strings.ContainsFunc(line, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f })
}

// lines is text for what may have several lines, such as a statement of SQL.
func (f *faults) lines(field, value string) {
	if !f.secret(field, value, credentialIn(value)) {
		f.oneLine(field, strings.ReplaceAll(strings.ReplaceAll(value, "\r\n", " "), "\n", " "))
	}
}

func (f *faults) oneOf(field, value string, allowed ...string) {
	if !slices.Contains(allowed, value) {
		last := len(allowed) - 1
		f.add(field, value, "must be "+strings.Join(allowed[:last], ", ")+" or "+allowed[last]+Meant(value, allowed))
	}
}

func (f *faults) duration(field, value string, low, high time.Duration) {
	d, err := time.ParseDuration(value)
	switch {
	case err != nil:
		f.add(field, value, `must be a duration such as "30s" or "5m"`)
	case d < low || d > high:
		f.add(field, value, fmt.Sprintf("must be %s to %gh", low, high.Hours()))
	}
}

func (f *faults) between(field string, value, low, high int32) {
	if value < low || value > high {
		f.add(field, fmt.Sprint(value), fmt.Sprintf("must be %d to %d", low, high))
	}
}

func (f *faults) labels(labels map[string]string) {
	if len(labels) > MaxLabels {
		f.add("metadata.labels", fmt.Sprint(len(labels)), fmt.Sprintf("must be at most %d", MaxLabels))
		return
	}
	for _, k := range slices.Sorted(maps.Keys(labels)) {
		field := fmt.Sprintf("metadata.labels[%q]", k)
		switch v := labels[k]; {
		case !labelKeyForm.MatchString(k):
			f.add("metadata.labels", k, "a label's name must be at most 63 of A-Z, a-z, 0-9, -, _ and ., perhaps after a DNS name and /")
		case strings.HasPrefix(k, "waterwheel.dev/"):
			f.add("metadata.labels", k, "labels below waterwheel.dev/ are reserved")
		case f.secret(field, v, credentialIn(v)):
		case !labelValueForm.MatchString(v):
			f.add(field, v, "must be at most 63 of A-Z, a-z, 0-9, -, _ and ., starting and ending with a letter or digit")
		}
	}
}

// runtime checks what runs the job, and whether it is to run.
func (f *faults) runtime(s Spec) {
	f.oneOf("spec.state", s.State, StateRunning, StateSuspended)
	f.version(s.FlinkVersion)
	if s.Image != "" && f.text("spec.image", s.Image) && !imageForm.MatchString(s.Image) {
		f.add("spec.image", s.Image, "must be a container image such as registry.example.org/team/flink:2.3")
	}
}

func (f *faults) version(v string) {
	supported := "supported are " + strings.Join(flinkVersions, ", ")
	if slices.Contains(flinkVersions, v) {
		return
	}
	if v == "" {
		f.add("spec.flinkVersion", "", "is required: "+supported)
		return
	}
	for _, known := range flinkVersions {
		if rest, ok := strings.CutPrefix(strings.ReplaceAll(strings.TrimPrefix(v, "v"), "_", "."), known); ok && (rest == "" || rest[0] == '.') {
			f.add("spec.flinkVersion", v, fmt.Sprintf("write %q: major and minor only (%s)", known, supported))
			return
		}
	}
	f.add("spec.flinkVersion", v, supported)
}

func (f *faults) program(s Spec) {
	switch {
	case s.SQL != "" || s.SQLFile != "" || len(s.SQLFiles) > 0:
		if s.Python != "" || s.PythonFile != "" {
			f.add("spec.python", "", "must not be set with spec.sql: a job has one program")
		}
		f.statements(s)
		return
	case s.Python != "" || s.PythonFile != "":
		f.python(s)
		return
	}
	f.jar("spec.jar", Library{s.Jar.URI, s.Jar.SHA256, s.Jar.File})
	f.libraries(s.Jar)
	switch {
	case s.Jar.EntryClass == "": // the one that the manifest of the jar names
	case !f.text("spec.jar.entryClass", s.Jar.EntryClass):
	case !classForm.MatchString(s.Jar.EntryClass) || len(s.Jar.EntryClass) > 512:
		f.add("spec.jar.entryClass", s.Jar.EntryClass, "must be the full name of a Java class, such as com.example.Main")
	}
	f.arguments(s.Jar.Args)
}

func (f *faults) arguments(all []string) {
	if len(all) > MaxArgs {
		f.add("spec.jar.args", fmt.Sprint(len(all)), fmt.Sprintf("must be at most %d", MaxArgs))
		return
	}
	for i, arg := range all {
		f.argument(all, i, arg)
	}
}

// argument refuses secrets also where the flag before it, or the part before =, tells what it is.
func (f *faults) argument(args []string, i int, arg string) {
	field := fmt.Sprintf("spec.jar.args[%d]", i)
	name, value, assigned := strings.Cut(arg, "=")
	switch {
	case assigned && !strings.ContainsAny(name, " \n") && f.secret(field, value, secret.InOption(name, value)):
	case i > 0 && secret.AfterFlag(args[i-1], arg) && f.secret(field, arg, "the value of "+shown(args[i-1])):
	case assigned && strings.Contains(value, "$") && hasControls(value) && f.excused(arg): // earlier releases did not read such a value
	default:
		f.lines(field, arg)
	}
}

// shown is a flag as a remedy may repeat it.
func shown(flag string) string {
	if len(flag) > 60 || credentialIn(flag) != "" {
		return "a flag for secrets"
	}
	return flag
}

func (f *faults) shape(s Spec) {
	f.between("spec.parallelism", s.Parallelism, 1, MaxParallelism)
	f.jobManagerMemory(s)
	f.cpu("spec.jobManager.cpu", s.JobManager.CPU)
	f.taskManagerMemory(s)
	f.cpu("spec.taskManager.cpu", s.TaskManager.CPU)
	f.minCPU(s)
	f.between("spec.taskManager.slots", s.TaskManager.Slots, 1, MaxSlots)
	f.disk(s.TaskManager.Disk)
	f.sharing(s)
	f.standby(s)
}

func (f *faults) cpu(field, value string) {
	n, err := ParseCPU(value)
	switch {
	case err != nil:
		f.add(field, value, ErrCPU.Error())
	case n < 10:
		f.add(field, value, `must be at least "10m"`)
	}
}

func (f *faults) state(s Spec) {
	f.oneOf("spec.upgradeMode", s.UpgradeMode, UpgradeSavepoint, UpgradeLastState, UpgradeStateless)
	if s.StateStorage.Root != "" {
		f.location("spec.stateStorage.root", s.StateStorage.Root)
	}
	d, err := time.ParseDuration(s.Checkpointing.Interval)
	switch {
	case err != nil:
		f.add("spec.checkpointing.interval", s.Checkpointing.Interval, `must be a duration such as "10s" or "5m"`)
	case d < MinCheckpointing || d > MaxCheckpointing:
		f.add("spec.checkpointing.interval", s.Checkpointing.Interval, "must be 100ms to 24h")
	}
}

// ValidateSnapshot holds the path of a snapshot that a person names: a URI of
// state storage, or an absolute path.
func ValidateSnapshot(field, path string) []Fault {
	var f faults
	uri := path
	if strings.HasPrefix(path, "/") {
		uri = "file://" + path
	}
	switch {
	case len(path) > MaxPathBytes:
		f.add(field, path, fmt.Sprintf("is %d bytes, must be at most %d", len(path), MaxPathBytes))
	default:
		f.location(field, uri)
	}
	return f.list
}

// location checks a place where state is kept or read from.
func (f *faults) location(field, uri string) {
	if !f.text(field, uri) {
		return
	}
	u, err := url.Parse(uri)
	switch {
	case err != nil || u.Scheme == "" || u.Opaque != "":
		f.add(field, uri, "must be an absolute URI such as s3://bucket/prefix or file:///path")
	case !slices.Contains(storageSchemes, u.Scheme):
		f.add(field, uri, "must have one of the schemes "+strings.Join(storageSchemes, ", ")+Meant(u.Scheme, storageSchemes))
	case u.RawQuery != "" || u.Fragment != "" || slices.Contains(strings.Split(u.Path, "/"), ".."):
		f.add(field, uri, "must be a plain path, without .., ? and #")
	case u.Scheme == "file" && (u.Host != "" || len(strings.Trim(u.Path, "/")) == 0):
		f.add(field, uri, "must be file:/// and an absolute path")
	case u.Scheme != "file" && u.Scheme != "hdfs" && u.Scheme != "viewfs" && u.Host == "":
		f.add(field, uri, "must name a bucket, such as "+u.Scheme+"://bucket/prefix")
	}
}

// size is about how many bytes the labels and the spec take on the wire, never less.
func size(labels map[string]string, s Spec) int {
	const each = 8 // tag and length of a field, generously
	n := 32*each + sizeOfRules(s.Healing.Rules) + sizeOfJar(s.Jar) + sizeOfSurroundings(s)
	for _, name := range slices.Concat(s.Connectors, s.SQLFiles) {
		n += each + len(name)
	}
	for _, v := range []string{
		s.Cluster, s.State, s.FlinkVersion, s.Image, s.SQL, s.SQLFile, s.Python, s.PythonFile, s.UpgradeMode, s.Switch, s.StateStorage.Root,
		s.Checkpointing.Interval, s.JobManager.CPU, s.JobManager.Memory, s.TaskManager.CPU, s.TaskManager.Memory, s.StartFrom.Snapshot, s.ShareWith, s.MinCPU,
		s.Failover.Mode, s.Failover.After,
	} {
		n += len(v)
	}
	for _, m := range []map[string]string{labels, s.FlinkConfiguration, s.Placement.Selector, s.Placement.Prefer} {
		for k, v := range m {
			n += 3*each + len(k) + len(v)
		}
	}
	return n
}
