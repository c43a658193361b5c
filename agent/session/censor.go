package session

import (
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/waterwheel-io/waterwheel/flink/secret"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Censor changes a text about a job on its way to the hub. headed says that it begins with the agent's own words; any other
// text may be a program's from its first byte on.
type Censor func(uid, text string, headed bool) string

// verbatim are the fields that the hub decides by, by message: ids, paths, and words of a fixed set. A job can choose
// some of them, so package confine checks those.
var verbatim = fields{
	"Hello": "site_uid instance_id session_nonce", "Outage": "site_uid instance_id", "Cursor": "epoch_id", "ClusterReport": "state_root",
	"JobReport": "uid", "JobFigures": "uid", "Nack": "uid code class",
	"JobStatus": "state situation skipping", "Condition": "type status reason", "Transition": "situation state node",
	"FlinkStatus": "job_id state version image image_digest features_off speed", "Outdated": "image", "Snapshot": "path kind id", "Restored": "intended actual",
	"Links": "flink_ui logs checkpoints_dir savepoints_dir", "SpecCheck": "id other_format",
	"Inventory": "copied", "StoredSnapshot": "name path kind", "SnapshotResult": "id names", "Scrub": "snapshot newest_whole", "Damage": "kind",
	"Decision": "uid by rule outcome", "FieldChange": "field before after", "Override": "field spec value",
	"FailureGroup":  "origin process_id",
	"RefusedChange": "id", "Fence": "limits reprocessing", "SinkLimit": "limit", "JobProgress": "tasks", "Sign": "request state storage origin",
	"Explanation": "older_snapshot older_flink", "Remedy": "kind from", "Cause": "id", "ReplayProgress": "id",
	"Finding": "kind cause vertex", "Output": "writing",
	"StateVerdict": "outcome", "PartVerdict": "outcome results", "WayVerdict": "state",
	"Head": "kind snapshot", "VersionVerdict": "kind", "Intent": "kind outcome change_id change_state change_since change_lose_history compared_id",
}

// headed are the texts that begin with the agent's own words.
var headed = fields{
	"JobStatus": "message", "Condition": "message", "Transition": "message headline", "Explanation": "why detail", "Cause": "exception",
	"Decision": "symptom evidence why", "Inventory": "trouble", "SnapshotResult": "refused",
}

// remade are the texts that Config.Withhold makes anew.
var remade = fields{"JobStatus": "message", "Condition": "message", "Transition": "message headline", "Explanation": "why detail"}

// censoring is what happens to the texts of a frame.
type censoring struct {
	change Censor
	spared fields
}

func (c Config) censoring() censoring {
	if c.Withhold == nil {
		return censoring{change: c.Censor}
	}
	return censoring{change: c.Censor, spared: remade}
}

type fields map[protoreflect.Name]string

func (f fields) has(field protoreflect.FieldDescriptor) bool {
	for name := range strings.FieldsSeq(f[field.Parent().Name()]) {
		if name == string(field.Name()) {
			return true
		}
	}
	return false
}

// censor changes the texts of a frame. Each field that is not listed as verbatim counts as one, so a new field is safe by itself.
func (c censoring) censor(frame proto.Message) { c.message(frame.ProtoReflect(), "") }

func (c censoring) message(m protoreflect.Message, uid string) {
	passed := false
	switch p := m.Interface().(type) {
	case *agentv1.JobReport:
		uid = p.GetUid()
	case *agentv1.Decision:
		uid = p.GetUid()
	case *flinkv1.SpecCheck:
		passed = p.GetPassed()
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if verbatim.has(f) {
			return true
		}
		c := c
		if c.spared.has(f) {
			c.change = nil
		}
		isHeaded := headed.has(f) || passed && f.Name() == "message"
		switch {
		case f.IsList():
			for i := range v.List().Len() {
				c.value(v.List().Get(i), uid, isHeaded, func(text protoreflect.Value) { v.List().Set(i, text) })
			}
		case f.IsMap():
			v.Map().Range(func(key protoreflect.MapKey, value protoreflect.Value) bool {
				c.value(value, uid, isHeaded, func(text protoreflect.Value) { v.Map().Set(key, text) })
				return true
			})
		default:
			c.value(v, uid, isHeaded, func(text protoreflect.Value) { m.Set(f, text) })
		}
		return true
	})
}

func (c censoring) value(v protoreflect.Value, uid string, isHeaded bool, set func(protoreflect.Value)) {
	switch old := v.Interface().(type) {
	case protoreflect.Message:
		c.message(old, uid)
	case string:
		text := old
		if c.change != nil && uid != "" {
			text = c.change(uid, text, isHeaded)
		}
		if text = secret.Mask(text); text != old {
			set(protoreflect.ValueOfString(text))
		}
	}
}
