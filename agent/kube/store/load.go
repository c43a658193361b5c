package store

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/records"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

const page = 200 // objects of one answer to a list

// Why an object is not acted upon, as the reason of its condition Rejected.
const (
	reasonSite   = "OtherPlace"
	reasonEdited = "NotWhole"
)

// situationRejected is what an object that is not acted upon shows in place of a job's situation.
const situationRejected = "Rejected"

// Load implements records.Backend. The first one begins a new life of the agent: from then on an older one is fenced. A
// later one also puts back what is not as it was written.
func (b *backend) Load(ctx context.Context) (records.Contents, error) {
	if err := b.fence(nil); err != nil {
		return records.Contents{}, err
	}
	objects, at, err := b.list(ctx)
	if err != nil {
		return records.Contents{}, err
	}
	c := records.Contents{Jobs: make(map[string]records.Job, len(objects))}
	if b.writer == 0 {
		if c.Mark, err = b.takeOver(ctx, objects); err != nil {
			return c, err
		}
		for _, o := range objects {
			if err := b.adopt(ctx, o, c.Jobs); err != nil {
				return c, err
			}
		}

		return c, nil
	}
	if c.Mark, err = b.readMark(ctx); err != nil {
		return c, err
	}

	c.Doubts = map[string]error{}

	return c, b.again(ctx, objects, at, c)
}

// list reads all objects, and the resource version at which they stood so.
func (b *backend) list(ctx context.Context) (map[string]*flinkJob, string, error) {
	out := map[string]*flinkJob{}
	opts := metav1.ListOptions{Limit: page}
	for {
		call, cancel := context.WithTimeout(ctx, callLimit)
		l, err := b.jobs.List(call, opts)
		cancel()
		switch {
		case apierrors.IsNotFound(err):
			return nil, "", unknown(err)
		case apierrors.IsForbidden(err):
			return nil, "", fmt.Errorf("list FlinkJob objects: %w; the chart's Role waterwheel-agent allows it", err)
		case err != nil:
			return nil, "", fmt.Errorf("list FlinkJob objects: %w", err)
		}
		for i := range l.Items {
			o, err := read(&l.Items[i])
			if err != nil {
				return nil, "", err
			}
			out[o.ObjectMeta.Name] = o
		}
		if opts.Continue = l.GetContinue(); opts.Continue == "" {
			return out, l.GetResourceVersion(), nil
		}
	}
}

// unknown says of an answer that there is no such thing whether that is FlinkJob itself.
func unknown(err error) error {
	said, ok := errors.AsType[*apierrors.StatusError](err)
	if ok && apierrors.IsNotFound(err) && said.ErrStatus.Details != nil && said.ErrStatus.Details.Name == "" {
		return fmt.Errorf("%w (%w)", ErrNoCRD, err)
	}

	return err
}

// adopt takes an object that is met for the first time into the jobs on record, or says why not.
func (b *backend) adopt(ctx context.Context, o *flinkJob, jobs map[string]records.Job) error {
	spec, rec := o.Spec, o.Status.Agent
	switch {
	case spec.whole() && spec.Site != b.site:
		b.park(ctx, o, reasonSite, otherPlace(o))

		return nil
	case spec.whole() && spec.Writer > b.writer, rec.whole() && rec.Writer > b.writer:
		return b.fence(fmt.Errorf("FlinkJob %s: %w", o.ObjectMeta.Name, ErrFenced))
	case spec.UID == "" || objectName(spec.UID) != o.ObjectMeta.Name:
		b.park(ctx, o, reasonEdited, notOurs)

		return nil
	}
	lost := !rec.whole() || rec.Checksum == "" && madeByOthers(o)
	if lost {
		b.log.Error("the recorded memory of a job was changed or removed; finding its runs by their objects", telemetry.KeyUID, spec.UID, "by", lastManager(o))
	}
	if !spec.whole() {
		b.park(ctx, o, reasonEdited, "Changed while no agent ran; the agent waits until the hub sends the job again")
	}
	j, err := o.job()
	if err != nil {
		return err
	}
	if j.Row != nil {
		j.Row.Lost = j.Row.Lost || lost
	}
	h := b.hold(spec.UID)
	h.io.Lock()
	defer h.io.Unlock()
	h.obj, h.job, h.seq = o, j, max(h.seq, rec.Sequence)
	b.noteMeta(h)
	b.wrote(h)
	h.back = lost && j.Row != nil
	jobs[h.uid] = j

	return nil
}

// bare is a spec that knows no order.
func (s spec) bare() spec { return spec{UID: s.UID} }

// again takes what is there now beside what is held. What is missing or was changed by hand is put back. Where that is
// refused of one object, its job alone is in doubt.
func (b *backend) again(ctx context.Context, objects map[string]*flinkJob, at string, c records.Contents) error {
	b.mu.Lock()
	known := make([]*held, 0, len(b.held))
	for _, h := range b.held {
		known = append(known, h)
	}
	b.mu.Unlock()
	wait := b.slow
	for _, h := range known {
		o := objects[h.name]
		delete(objects, h.name)
		job, err := b.settle(ctx, h, o, at, wait)
		if errors.Is(err, errSlow) {
			wait = 0 // one more would not be quicker, and all jobs wait
		}
		if err != nil && !ofOne(err) {
			return err
		}
		if err != nil {
			c.Doubts[h.uid] = err
		} else if !job.IsZero() {
			c.Jobs[h.uid] = job
		}
		b.tell(h, err)
	}
	for _, o := range objects {
		if err := b.adopt(ctx, o, c.Jobs); err != nil {
			return err
		}
	}

	return nil
}

// ofOne reports whether an error says something of one object, and not of the API server or of who writes.
func ofOne(err error) bool {
	if errors.Is(err, ErrFenced) || errors.Is(err, errAhead) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return false
	}
	if _, ok := errors.AsType[net.Error](err); ok {
		return false
	}

	return !slices.Contains([]metav1.StatusReason{
		metav1.StatusReasonTimeout, metav1.StatusReasonServerTimeout, metav1.StatusReasonTooManyRequests,
		metav1.StatusReasonServiceUnavailable, metav1.StatusReasonUnauthorized,
	}, apierrors.ReasonForError(err))
}

// tell says of a job that it is in doubt, and that it is not any more, once each.
func (b *backend) tell(h *held, doubt error) {
	b.mu.Lock()
	was := h.doubtful
	h.doubtful = doubt != nil
	b.mu.Unlock()
	switch {
	case doubt != nil && !was:
		b.log.Error("a FlinkJob cannot be restored; its job keeps running, and the agent does not manage it until then", telemetry.KeyUID, h.uid, "name", h.name, telemetry.Err(doubt))
	case doubt == nil && was:
		b.log.Info("a FlinkJob was restored; the agent manages its job again", telemetry.KeyUID, h.uid, "name", h.name)
	}
}

// settle is again for one job, which is not waited for longer than a while. o is nil where the list has none.
func (b *backend) settle(ctx context.Context, h *held, o *flinkJob, at string, wait time.Duration) (records.Job, error) {
	b.mu.Lock()
	if h.trouble != nil {
		wait = 0
	}
	b.mu.Unlock()
	if !h.io.within(wait) {
		return records.Job{}, b.late(h)
	}
	j, back, err := b.compare(ctx, h, o, at)
	if err == nil && back {
		err = b.putBack(ctx, h, wait)
	} else {
		h.io.Unlock()
	}
	if err != nil {
		return records.Job{}, err
	}
	b.mu.Lock()
	h.leaving = false
	b.mu.Unlock()

	return j, nil
}

// compare is what is on record of one job; back: once its object is put back. The caller holds h.io.
func (b *backend) compare(ctx context.Context, h *held, o *flinkJob, at string) (j records.Job, back bool, err error) {
	b.mu.Lock()
	leaving := h.leaving
	b.mu.Unlock()
	switch {
	case o == nil && leaving:
		b.forget(h)

		return j, false, nil
	case o == nil && h.obj != nil && later(h.obj.ResourceVersion, at):
	case o == nil && h.job.IsZero(): // was never there
	case o == nil:
		h.obj, back = nil, true
	case h.obj != nil && later(h.obj.ResourceVersion, o.ResourceVersion):
	default:
		switch verdict := b.judge(h, o); {
		case verdict == ahead, verdict == same && !h.back:
			j, err := o.job()
			if err != nil {
				return j, false, err
			}
			h.obj, h.job, h.seq = o, j, max(h.seq, o.Status.Agent.Sequence)
			b.noteMeta(h)
			b.wrote(h)
			back = h.isContested()
		default:
			if err := b.face(ctx, h, o); err != nil {
				return j, false, err
			}
			back = true
		}
	}

	return h.job, back, nil
}

const notOurs = "Ignored: this object was not written by the agent. Create jobs at the hub, with `waterwheel apply`"

func otherPlace(o *flinkJob) string {
	return "Ignored: recorded for another cluster (" + o.Spec.Site + "). The hub sends the jobs of this one"
}

// park leaves an object alone and says why, in the log and on the object itself.
func (b *backend) park(ctx context.Context, o *flinkJob, reason, message string) {
	name := o.ObjectMeta.Name
	b.mu.Lock()
	known := b.parked[name] == o.ResourceVersion
	b.mu.Unlock()
	if known {
		return
	}
	b.log.Error("ignoring a FlinkJob", "name", name, "reason", reason, "message", message, "by", lastManager(o))
	was := o.Status
	next := was
	next.Conditions = nil
	for _, c := range was.Conditions {
		if c.Type != conditionRejected {
			next.Conditions = append(next.Conditions, c)
		}
	}
	reject(&next, was, reason, message, time.Now())
	next.Situation, next.Message = situationRejected, clip(message) // what lists of it show
	rv := o.ResourceVersion
	if !next.same(was) {
		told := *o
		told.Status = next
		call, cancel := context.WithTimeout(ctx, callLimit)
		defer cancel()
		switch now, err := b.updateStatus(call, &told); {
		case err != nil:
			b.log.Warn("the status of an ignored FlinkJob cannot be written", "name", name, telemetry.Err(err))
		default:
			rv = now.ResourceVersion
			o.ResourceVersion, o.Status = now.ResourceVersion, now.Status
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.parked[name] = rv
}
