package cli

import (
	_ "embed" // the comments
	"maps"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// comments are those of job.proto and history.proto, one message or field a line. A test writes them.
//
//go:embed schema_comments.txt
var comments string

// kinds are the kinds of manifests, by their names on the command line.
var kinds = []struct {
	name     string
	describe func(manifest.Guide) manifest.Field
	schema   func(manifest.Guide) []byte
}{
	{"job", jobForm().Describe, jobForm().Schema},
	{"healingRules", rulesForm().Describe, rulesForm().Schema},
}

func rulesForm() manifest.Form[*flinkv1.HealingRules] {
	return manifest.Form[*flinkv1.HealingRules]{
		APIVersion: wire.APIVersion, Kind: "HealingRules", New: func() *flinkv1.HealingRules { return new(flinkv1.HealingRules) },
	}
}

func schemaCmd() *cobra.Command {
	return &cobra.Command{
		Use: "schema [job|healingRules]", Short: "Print the JSON Schema of manifests, for editors", Args: args(0, 1),
		Long: `Print the JSON Schema of manifests. An editor with it completes and explains fields, and marks errors. In VS Code install the
extension YAML, and begin the manifest with this line:

  # yaml-language-server: $schema=job.schema.json`,
		Example: "  waterwheel schema > job.schema.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			kind := kinds[0].name
			if len(args) > 0 {
				kind = args[0]
			}
			var names []string
			for _, k := range kinds {
				if strings.EqualFold(k.name, kind) {
					_, err := cmd.OutOrStdout().Write(k.schema(guide()))
					return err
				}
				names = append(names, k.name)
			}
			return usagef("%q is not a kind of manifest: use %s%s", kind, strings.Join(names, " or "), flink.Meant(kind, names))
		},
	}
}

// guide says what each field of a manifest means and takes.
func guide() manifest.Guide { return guideWith(comments) }

func guideWith(comments string) manifest.Guide {
	about := map[string]string{}
	for line := range strings.Lines(comments) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), ": ")
		about[name] = text
	}
	maps.Copy(about, uncommented)
	return manifest.Guide{About: about, Rules: rules()}
}

// uncommented describes fields that have no comment in job.proto.
var uncommented = map[string]string{
	"Job.metadata":          "Name, tenant and labels of the job.",
	"Job.spec":              "What runs, where and how.",
	"Metadata.labels":       "Labels of the job, for your own use.",
	"Metadata.createdAt":    "When the job was created. Set by the hub.",
	"JobSpec.jar":           "The program.",
	"JobSpec.stateStorage":  "Where checkpoints and savepoints are stored.",
	"JobSpec.checkpointing": "How often Flink takes a checkpoint.",
	"JobSpec.jobManager":    "Size of the JobManager.",
	"JobSpec.taskManager":   "Size of each TaskManager.",
	"JobSpec.startFrom":     "State for the first start of the job.",
	"Jar.entryClass":        "Full name of the class with main(), such as com.example.Clicks. Default: the main class in the manifest of the jar.",
	"Jar.args":              "Arguments of main().",
	"Autoscale.parallelism": "The parallelism that the agent may choose.",
	"Autoscale.memory":      "The memory that the agent may choose.",
	"TaskManager.cpu":       `Cores of each TaskManager: "0.5", "500m", "2".`,
	"TaskManager.memory":    `Bytes of each TaskManager: "1Gi", "512Mi", "1500M". A job with RocksDB gets 1Gi by default.`,

	"Variable.name":  "Name of the variable.",
	"Variable.value": "Its value.",
	"KeyOf.key":      "Key in the Secret or ConfigMap.",

	"HealingValues.parallelism":        "Parallelism of the job.",
	"HealingValues.jobManager":         "Size of the JobManager.",
	"HealingValues.taskManager":        "Size of each TaskManager.",
	"HealingValues.flinkConfiguration": "Flink configuration. Other keys stay as they are.",
	"HealingRules.rules":               "At most 20 rules. The first one whose condition is true decides.",
}

// rules are those of package flink. A test compares them with what it accepts.
func rules() map[string]manifest.Rule {
	modes := []string{flink.TuningOn, flink.TuningAdvise, flink.TuningOff}
	number, boolean := []string{"number"}, []string{"boolean"}
	plain := flink.Default(flink.Spec{})
	return map[string]manifest.Rule{
		"Job.metadata":    {Required: true},
		"Job.spec":        {Required: true},
		"Metadata.name":   {Required: true},
		"Metadata.tenant": {Default: flink.DefaultTenant},

		"JobSpec":                       {OneOf: []string{"cluster", "placement"}},
		"JobSpec.state":                 {Default: plain.State, Values: []string{flink.StateRunning, flink.StateSuspended}},
		"JobSpec.flinkVersion":          {Required: true, Values: flink.FlinkVersions(), Also: number},
		"JobSpec.parallelism":           {Default: "1", Min: 1, Max: flink.MaxParallelism},
		"JobSpec.upgradeMode":           {Default: plain.UpgradeMode, Values: []string{flink.UpgradeSavepoint, flink.UpgradeLastState, flink.UpgradeStateless}},
		"JobSpec.switch":                {Default: plain.Switch, Values: []string{flink.SwitchWarm, flink.SwitchSavepoint, flink.SwitchCold}},
		"JobSpec.rollback":              {Default: flink.RollbackAuto, Values: []string{flink.RollbackAuto, flink.RollbackNever}},
		"JobSpec.rescale":               {Default: flink.RescaleAuto, Values: []string{flink.RescaleAuto, flink.RescaleMayRepeat, flink.RescaleNewRun}},
		"JobSpec.check":                 {Default: flink.CheckAuto, Values: []string{flink.CheckAuto, flink.CheckNever}},
		"JobSpec.optimize":              {Default: flink.OptimizeAuto, Values: []string{flink.OptimizeAuto, flink.OptimizeNever}},
		"JobSpec.maxDelay":              {Range: "100ms to 1h"},
		"JobSpec.settle":                {Default: "2m", Range: "10s to 24h"},
		"JobSpec.priority":              {Default: "0", Min: flink.MinPriority, Max: flink.MaxPriority},
		"Failover.mode":                 {Default: flink.FailoverManual, Values: []string{flink.FailoverManual, flink.FailoverAuto}},
		"Failover.after":                {Default: "2m", Range: "20s to 1h"},
		"JobSpec.logLevels":             {Values: flink.LogLevels()},
		"JobSpec.allowNonRestoredState": {Default: "false"},
		"JobSpec.standby":               {Default: "false"},
		"JobSpec.allowMajorUpgrade":     {Default: "false"},

		"StateChange.id":    {Required: true},
		"StateChange.state": {Required: true, Values: []string{flink.StateReplay, flink.StateEmpty, flink.StateKeep}},

		"Library.uri":            {Required: true},
		"Checkpointing.interval": {Default: plain.Checkpointing.Interval, Range: "100ms to 24h"},
		"Resources.cpu":          {Default: plain.JobManager.CPU, Also: number},
		"Resources.memory":       {Default: plain.JobManager.Memory, Also: number},
		"TaskManager.cpu":        {Default: plain.TaskManager.CPU, Also: number},
		"TaskManager.memory":     {Default: plain.TaskManager.Memory, Also: number},
		"JobSpec.minCpu":         {Also: number},
		"TaskManager.disk":       {Also: number},
		"TaskManager.slots":      {Default: "1", Min: 1, Max: flink.MaxSlots},
		"Snapshots.every":        {Range: "1m to 720h"},
		"Snapshots.keep":         {Min: 1, Max: flink.MaxSnapshotKeep},
		"Snapshots.independent":  {Range: "1m to 720h, or never"},

		"Variable.name":  {Required: true},
		"Variable.value": {Also: []string{"number", "boolean"}},
		"File.path":      {Required: true},
		"KeyOf.name":     {Required: true},
		"KeyOf.key":      {Required: true},

		"Autoscale.mode":           {Values: modes, Also: boolean},
		"Autoscale.maxLag":         {Default: "1m", Range: "10s to 24h"},
		"Autoscale.scaleDownAfter": {Default: "1h", Range: "5m to 168h"},
		"ParallelismRange.min":     {Default: "1", Min: 1, Max: flink.MaxParallelism},
		"ParallelismRange.max":     {Min: 1, Max: flink.MaxParallelism},
		"MemoryLimit.max":          {Also: number},

		"Healing.mode":              {Default: flink.TuningOn, Values: modes, Also: boolean},
		"HealingRule":               {OneOf: []string{"set", "stop", "ignore"}},
		"HealingRule.name":          {Required: true},
		"HealingRule.when":          {Required: true, Also: boolean},
		"HealingRule.provenAfter":   {Default: "1h", Range: "1m to 24h"},
		"HealingValues.parallelism": {Min: 1, Max: flink.MaxParallelism},
		"ProcessMemory.memory":      {Also: number},
	}
}
