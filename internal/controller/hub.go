package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/encoding/protojson"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// maxListed bounds the faults or fields in one message.
const maxListed = 5

func (c *controller) ownerName(o object) string { return c.Cluster + "/" + o.Namespace + "/" + o.Name }

func (c *controller) owns(o object, job *flinkv1.Job) bool {
	return job.GetMetadata().GetAnnotations()[ownerNote] == c.ownerName(o)
}

// jobOf is the job that has an object's name; nil: there is none.
func (c *controller) jobOf(ctx context.Context, o object) (*flinkv1.Job, error) {
	resp, err := c.Hub.Jobs.GetJob(ctx, adminv1.GetJobRequest_builder{Tenant: c.Tenant, Name: o.Name}.Build())
	if connect.CodeOf(err) == connect.CodeNotFound {
		return nil, nil
	}
	return resp.GetJob(), err
}

// waitsFor and the job's uid are in status.applied while that job has taken no version of the object. So the object does not create
// the job anew, without its state, if somebody deletes it meanwhile.
const waitsFor = "waits-for:"

// isBackSuspended reports whether the job that an object waits for was deleted, and has come back suspended. Only a person can know
// that it is safe to resume it.
func isBackSuspended(o object, job *flinkv1.Job) bool {
	uid, waits := strings.CutPrefix(o.Status.Applied, waitsFor)
	return waits && uid != job.GetMetadata().GetUid() && job.GetSpec().GetState() == "suspended"
}

// sync applies what has changed of an object. After an error it is worth another try soon.
func (c *controller) sync(ctx context.Context, o object) (outcome, error) {
	job, err := c.jobOf(ctx, o)
	if err != nil {
		return outcome{trouble: verdictOnError(err)}, err
	}
	found, notes, fingerprint := outcome{}, job.GetMetadata().GetAnnotations(), o.fingerprint()
	applied, isNews := notes[appliedNote], o.Status.Applied != fingerprint
	if c.owns(o, job) {
		found.job = job
	}
	mayTake := notes[ownerNote] == "" || c.owns(o, job) || o.Annotations[takeOver] == "true"
	switch {
	case o.wrongAnnotation() != "":
		found.trouble = verdict{stuck, "Invalid", o.wrongAnnotation()}
	case job == nil && o.Status.Applied != "": // else a changed label would start the job without its state
		found.trouble = verdict{stuck, "Deleted", fmt.Sprintf("The job was deleted at the hub. To bring it back with its state: `waterwheel undelete %s`. "+
			"To start it without state, delete this object and apply it again", o.Name)}
	case job != nil && found.job == nil && (!mayTake || !isNews):
		owner := "another job has taken its name"
		if notes[ownerNote] != "" {
			owner = "it belongs to the object " + notes[ownerNote]
		}
		found.trouble = verdict{stuck, "OtherOwner", fmt.Sprintf("This object does not own the job: %s. To take it, add the annotation %s: \"true\"", owner, takeOver)}
	case found.job != nil && applied == fingerprint:
		found.applied = fingerprint
	default:
		if found, err = c.apply(ctx, o, job, applied, found); err != nil {
			found.trouble = verdictOnError(err)
		}
	}
	if found.applied != "" {
		found.drift = c.driftOf(ctx, o, found.job)
	} else if isMeant := job != nil && mayTake && !job.GetMetadata().HasDeletedAt(); isMeant && o.Status.Applied == "" {
		found.applied = waitsFor + job.GetMetadata().GetUid()
	}
	return found, err
}

// apply expects the generation that it has merged with, so it undoes nothing that happened meanwhile.
func (c *controller) apply(ctx context.Context, o object, job *flinkv1.Job, applied string, found outcome) (outcome, error) {
	var atHub map[string]any
	if err := json.Unmarshal([]byte(protojson.Format(job.GetSpec())), &atHub); job != nil && err != nil {
		return found, fmt.Errorf("read the job's spec: %w", err)
	}
	// Only the changed parts are judged: a job that an earlier controller applied without quotes can still be suspended or moved.
	spec := o.mergedSpec(applied, atHub)
	if isBackSuspended(o, job) {
		spec["state"] = "suspended"
	}
	if faults := unquotedIn(spec); len(faults) > 0 {
		found.trouble = verdict{stuck, "Invalid", "The controller refuses the object, and has changed nothing: " + unquotedWords(faults)}
		return found, nil
	}
	notes := o.notes()
	notes[ownerNote], notes[appliedNote] = c.ownerName(o), o.fingerprint()
	text := manifestOf(o.Name, o.Labels, notes, spec)
	resp, err := c.Hub.Manifests.ApplyManifest(ctx, adminv1.ApplyManifestRequest_builder{
		Tenant: c.Tenant, Manifest: adminv1.Manifest_builder{Yaml: text, Generation: new(job.GetMetadata().GetGeneration())}.Build(),
	}.Build())
	switch {
	case err != nil:
		return found, err
	case len(resp.GetFaults()) > 0:
		found.trouble = verdict{stuck, "Invalid", "The hub refuses the object, and has changed nothing: " + faultWords(resp.GetFaults())}
		return found, nil
	}
	c.Logger.Info("applied", "object", o.Namespace+"/"+o.Name, "result", resp.GetApplied().GetResult())
	return outcome{job: resp.GetApplied().GetJob(), applied: notes[appliedNote]}, nil
}

func faultWords(faults []*adminv1.ManifestFault) string {
	words := make([]string, len(faults))
	for i, f := range faults {
		if words[i] = f.GetMessage(); !strings.Contains(words[i], f.GetField()) {
			words[i] = f.GetField() + ": " + words[i]
		}
	}
	return listed(words, "; ")
}

func listed(words []string, between string) string {
	if more := len(words) - maxListed; more > 0 {
		words = append(words[:maxListed:maxListed], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(words, between)
}

func verdictOnError(err error) verdict {
	text := err.Error()
	if call, ok := errors.AsType[*connect.Error](err); ok {
		text = call.Message()
	}
	switch connect.CodeOf(err) {
	case connect.CodeUnauthenticated, connect.CodePermissionDenied:
		return verdict{stuck, "Denied", "The hub refuses the controller's token: " + text}
	case connect.CodeInvalidArgument, connect.CodeNotFound:
		return verdict{stuck, "Invalid", "The hub refuses the object, and has changed nothing: " + text}
	case connect.CodeAborted, connect.CodeFailedPrecondition, connect.CodeAlreadyExists, connect.CodeResourceExhausted:
		return verdict{underWay, "Waiting", "The hub does not take the change yet: " + text}
	default: // its text would change with each try
		return verdict{notKnown, "HubUnreachable", "The hub does not answer, so nothing is known of the job. Jobs run without the hub"}
	}
}

// comparison is the drift of one version of an object from one of its job.
type comparison struct{ of, drift string }

// driftOf says how the job's spec differs from the object's; nil: not known.
func (c *controller) driftOf(ctx context.Context, o object, job *flinkv1.Job) *string {
	m, key := job.GetMetadata(), o.Namespace+"/"+o.Name
	of := fmt.Sprint(o.fingerprint(), m.GetUid(), m.GetGeneration(), job.GetSpec().GetCluster())
	saved, _ := c.compared.Load(key)
	if last, _ := saved.(comparison); last.of == of {
		return &last.drift
	}
	manifest := adminv1.Manifest_builder{Yaml: manifestOf(o.Name, m.GetLabels(), m.GetAnnotations(), o.Spec)}.Build()
	resp, err := c.Hub.Manifests.PreviewManifest(ctx, adminv1.PreviewManifestRequest_builder{Tenant: c.Tenant, Manifest: manifest}.Build())
	if err != nil {
		return nil
	}
	var fields []string
	for _, change := range resp.GetPreview().GetChanges() {
		fields = append(fields, change.GetField())
	}
	if named, _ := o.Spec["cluster"].(string); named != "" && named != job.GetSpec().GetCluster() && !slices.Contains(fields, "spec.cluster") {
		fields = append(fields, "spec.cluster") // after a failover the hub would leave the job where it is, so it lists no change
	}
	drift := ""
	if len(fields) > 0 {
		drift = "The job differs from this object in " + listed(fields, ", ") + ". `waterwheel get job " + o.Name + " -o kubernetes` prints it as it is"
	} else if len(resp.GetFaults()) > 0 {
		drift = "The hub would not take this object any more: " + faultWords(resp.GetFaults())
	}
	c.compared.Store(key, comparison{of, drift})
	return &drift
}

// deleteJob deletes the job of an object, with a savepoint if it has state.
func (c *controller) deleteJob(ctx context.Context, o object) error {
	job, err := c.jobOf(ctx, o)
	if err != nil || !c.owns(o, job) {
		return err
	}
	c.Logger.Info("deleting the job, as its object asks", "object", o.Namespace+"/"+o.Name)
	_, err = c.Hub.Jobs.DeleteJob(ctx, adminv1.DeleteJobRequest_builder{Tenant: c.Tenant, Name: o.Name}.Build())
	return err
}
