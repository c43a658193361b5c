package store

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/waterwheel-io/waterwheel/agent/records"
)

// A write that got no answer can still reach the API server after the agent has read the object again. Each write names the
// version that it replaces. So if the object has another version, the write has either happened or never will. If it has the
// same one, the agent gives it a new version before it believes what it read. An object that is still missing is created.

// noteUnanswered is called after a write whose outcome is not known. The caller holds h.io.
func (h *held) noteUnanswered() {
	h.unanswered = true
	if h.obj != nil {
		h.contested = h.obj.ResourceVersion
	}
}

// isContested reports whether a write without an answer can still change the object. The caller holds h.io.
func (h *held) isContested() bool { return h.obj != nil && h.obj.ResourceVersion == h.contested }

// LoadJob reads the record of one job that is in doubt, and puts back what is not as it was written.
func (b *backend) LoadJob(ctx context.Context, uid string) (j records.Job, err error) {
	if err := b.fence(nil); err != nil {
		return j, err
	}
	b.mu.Lock()
	h := b.held[objectName(uid)]
	b.mu.Unlock()
	if h == nil {
		return j, nil
	}
	if h.io.within(b.slow) {
		if j, err = b.readAgain(ctx, h); errors.Is(err, errAhead) { // the late write came just then
			j, err = b.readAgain(ctx, h)
		}
		h.io.Unlock()
	} else {
		err = b.late(h)
	}
	if err != nil && !ofOne(err) {
		return records.Job{}, err
	}
	if b.tell(h, err); err != nil {
		return records.Job{}, &records.Refused{Why: map[string]error{uid: err}}
	}

	return j, nil
}

// readAgain is LoadJob for the holder of h.io.
func (b *backend) readAgain(ctx context.Context, h *held) (records.Job, error) {
	o, err := b.get(ctx, h.name)
	if apierrors.IsNotFound(err) {
		h.obj = nil
	} else if err != nil {
		return records.Job{}, fmt.Errorf("read FlinkJob %s: %w", h.name, err)
	}
	j, back, err := b.compare(ctx, h, o, "")
	if err == nil && back {
		err = b.put(ctx, h)
	}
	if err != nil {
		if !saysNo(err) {
			h.noteUnanswered()
		}

		return records.Job{}, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	h.leaving = false

	return j, nil
}

// isLateCreation reports whether this agent's own request made an object only after the job was deleted and forgotten.
func (b *backend) isLateCreation(o *flinkJob) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	isOwn := o.Spec.whole() && o.Spec.Site == b.site && o.Spec.Writer == b.writer && !madeByOthers(o)

	return isOwn && o.Status.empty() && b.held[o.ObjectMeta.Name] == nil
}
