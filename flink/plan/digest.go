package plan

import (
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// Each node resolves a tag by itself, so a run has one image only if its pods name a digest. The first run of a version is pinned
// to the digest that its JobManager's node reports, before it gets the job. An image that was loaded into the node shows none.

const (
	digestFailsFor = time.Minute // then it is dropped; a registry may be away for a moment
	maxDropped     = 4           // more than an index and the architectures of a cluster

	digestFails = "its image cannot be pulled or run by its digest"
	triesTag    = "Run %s is replaced by one with the tag of its image, since " + digestFails
	usedTag     = ". Its image could not be pulled or run by its digest, so the agent has used the tag, which may lead to another image"
)

// PinRecord is what is remembered of the digest of a run's pods.
type PinRecord struct {
	Given        string    `json:",omitzero"` // after the run was made with the name of its image
	FailingSince time.Time `json:",omitzero"` // zero: no pod fails for its digest
}

func (r PinRecord) hasFailed(now time.Time) bool {
	return !r.FailingSince.IsZero() && now.Sub(r.FailingSince) >= digestFailsFor
}

// DroppedDigest is a digest that no run of the job gets until a restart is asked.
type DroppedDigest struct {
	Base       flink.Base
	Generation int32 // that could not start with it
}

// isDropped reports whether a digest is not to be used.
func (v Versions) isDropped(digest string) bool {
	return slices.ContainsFunc(v.Dropped, func(d DroppedDigest) bool { return d.Base.Digest == digest })
}

// isPinnable reports whether the digest of a run is the agent's choice. A spec or a cluster can name one itself.
func isPinnable(r *RunRecord) bool {
	return r.Spec.ShareWith == "" && !strings.Contains(r.Spec.Base.Image, "@")
}

// shownBase is the image that a run is seen to have, without a digest that was dropped.
func (p *facts) shownBase(r *RunRecord) flink.Base {
	s := p.look(r)
	base := flink.Base{Image: s.Base.Image, Digest: or(s.Pin, s.Base.Digest)}
	if p.m.isDropped(base.Digest) {
		base.Digest = ""
	}
	return base
}

// noteDigestFailure drops the digest of a run once its pods have failed with it for a while.
func (p *ledger) noteDigestFailure(r *RunRecord) {
	s := p.look(r)
	fails := slices.ContainsFunc(watch.ProcessesOf(s), func(process flink.Process) bool { return process.DigestFails })
	switch {
	case !fails || s.Pin == "" || !isPinnable(r):
		r.Pin.FailingSince = time.Time{}
	case r.Pin.FailingSince.IsZero():
		r.Pin.FailingSince = p.now
	case r.Pin.hasFailed(p.now) && !p.m.isDropped(s.Pin):
		p.dropDigest(DroppedDigest{Base: flink.Base{Image: r.Spec.Base.Image, Digest: s.Pin}, Generation: r.Generation})
	}
}

// dropDigest takes a digest out of each version that a later run may start from.
func (p *ledger) dropDigest(dropped DroppedDigest) {
	m := &p.m
	m.Dropped = append(slices.Clone(m.Dropped[max(0, len(m.Dropped)+1-maxDropped):]), dropped)
	var bases []*flink.Base
	for _, r := range []*RunRecord{m.Current, m.Next, m.Previous} {
		if r != nil {
			bases = append(bases, &r.Spec.Base)
		}
	}
	if m.Stable != nil {
		m.Stable = new(*m.Stable)
		bases = append(bases, &m.Stable.Spec.Base)
	}
	if m.Predecessor != nil {
		m.Predecessor = new(*m.Predecessor)
		bases = append(bases, &m.Predecessor.Spec.Base)
	}
	m.Bases = slices.Clone(m.Bases)
	for i := range m.Bases {
		bases = append(bases, &m.Bases[i].Base)
	}
	for _, base := range bases {
		if base.Digest == dropped.Base.Digest {
			base.Digest = ""
		}
	}
}

// needsPin reports whether a run that comes up has shown a digest that its pods do not name yet.
func needsPin(r *RunRecord, s flink.RunObserved) bool {
	return r.Phase == PhaseWarming && isPinnable(r) && r.Spec.Base.Digest != "" && s.Base.Image != "" && s.Pin == ""
}

// pinImage has the pods of a run replaced by ones that name its digest.
func (p *pass) pinImage(r *RunRecord) *Plan {
	p.recordPin(r)
	return p.bringUp(r, p.look(r))
}

func (p *ledger) recordPin(r *RunRecord) { r.Pin.Given = r.Spec.Base.Digest }

// fallBackToTag gives up a run that cannot come up with its digest. That is no failure of its version.
func (p *pass) fallBackToTag(r *RunRecord) *Plan {
	if r == p.m.Current {
		return p.abandon(r, digestFails)
	}
	st := p.state(r)
	p.dropNext()
	return p.wait(Switching, st, quick, triesTag, r.Run)
}

// digestWords are the note about a run that got its image by the tag, because a digest had failed.
func (p *facts) digestWords(c *RunRecord) string {
	pin := p.look(c).Pin
	if p.m.isDropped(pin) {
		return "" // it still has the image from before
	}
	for _, d := range p.m.Dropped {
		if d.Base.Image == c.Spec.Base.Image && (pin == "" || d.Generation == c.Generation) {
			return usedTag
		}
	}
	return ""
}
