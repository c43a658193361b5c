package kube

import (
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// maxMemo bounds each kind of thing that is remembered.
const maxMemo = 4096

// othersStay is for how long it is believed that somebody else has an object of the name that one of ours should have:
// the watches show nothing of it, and nobody tells when it goes.
const othersStay = 5 * time.Minute

// secretSettles is how long a pod may go on saying that a Secret is missing which was made meanwhile: kubelet looks again at growing distances.
const secretSettles = 2 * time.Minute

// memo is what a Runtime has learned about its cluster. All of it can be lost: it
// is learned again. The zero value is ready.
type memo struct {
	mu       sync.Mutex
	readings bounded[string, *reading]     // by namespace and anchor: what it says
	others   bounded[string, time.Time]    // by object: when it was last seen that somebody else has one of that name
	secrets  bounded[flink.Run, time.Time] // when a run's Secret was last made, or was there
	tried    bounded[string, time.Time]    // by namespace and Deployment: when its pods were last asked for again
	leases   bounded[types.UID, renewal]   // by Flink's ConfigMap: the last renewal of its leader's lease
}

// renewal is when a lease was renewed, by the clock of its holder's node, and by that of this process.
type renewal struct{ theirs, ours time.Time }

// bounded is a map that forgets everything when it is full.
type bounded[K comparable, V any] map[K]V

func (b *bounded[K, V]) put(k K, v V) {
	if *b == nil || len(*b) >= maxMemo {
		*b = bounded[K, V]{}
	}
	(*b)[k] = v
}

// forget drops what was learned from a ConfigMap that is deleted.
func (m *memo) forget(cm *corev1.ConfigMap) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.readings, cm.Namespace+"/"+cm.Name)
	delete(m.leases, cm.UID)
	if run, ok := runOf(cm); ok && cm.Name == render.Name(run) {
		delete(m.secrets, run)
	}
}

func objectKey(namespace string, o render.Object) string { return namespace + "/" + title(o) }

// setForeign remembers that somebody else has an object of that name, and reports whether that is new.
func (m *memo) setForeign(namespace string, o render.Object, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	key := objectKey(namespace, o)
	_, known := m.others[key]
	m.others.put(key, now)
	return !known
}

// foreign reports whether an object of that name was somebody else's so lately that it need not be asked for again.
func (m *memo) foreign(namespace string, o render.Object, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	at, known := m.others[objectKey(namespace, o)]
	return known && now.Sub(at) < othersStay
}

// setOurs forgets that somebody else had an object of that name.
func (m *memo) setOurs(namespace string, o render.Object) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.others, objectKey(namespace, o))
}

func (m *memo) secretMade(run flink.Run, at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.secrets.put(run, at)
}

// madeLately reports whether a run's Secret was made so shortly ago that its pods may not know.
func (m *memo) madeLately(run flink.Run, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return now.Sub(m.secrets[run]) < secretSettles
}

// tryNow reports whether pods that could not be made since a time are to be asked for again, and takes it that they are.
func (m *memo) tryNow(deployment string, refused, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now.Sub(refused) < refusedFor || now.Sub(m.tried[deployment]) < tryEvery {
		return false
	}
	m.tried.put(deployment, now)
	return true
}

// renewed is when the leader of one of a run's ConfigMaps last renewed its lease; zero: there is none. The clock of its node
// may be minutes off: what counts is since when the watch shows this renewal and no later one.
func (m *memo) renewed(now time.Time, maps ...*corev1.ConfigMap) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	var last time.Time
	for _, cm := range maps {
		theirs := renewed(cm)
		if theirs.IsZero() {
			continue
		}
		r, known := m.leases[cm.UID]
		if !known || !r.theirs.Equal(theirs) {
			r = renewal{theirs: theirs, ours: now}
			m.leases.put(cm.UID, r)
		}
		if r.ours.After(last) {
			last = r.ours
		}
	}
	return last
}
