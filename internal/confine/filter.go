package confine

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Filter knows what the hub and the owner have said about jobs. Its methods may be called from many goroutines.
type Filter struct {
	key []byte // of Alias; no job gets it

	mu   sync.Mutex // guards jobs
	jobs map[string]given
}

// given are the texts about a job that it cannot have chosen. The lists are replaced, never changed.
type given struct {
	name     string
	refusals []string        // of its specs, by the owner's policy
	homes    []flink.Address // its directories in state storages
	named    []flink.Address // snapshots that the hub has named
	jars     []string        // checksums of uploads that the hub has named
}

// maxGiven bounds each list. It is above what one order names.
const maxGiven = 64

// New makes a Filter.
func New() *Filter { return &Filter{key: []byte(rand.Text()), jobs: map[string]given{}} }

// Forget drops what is known of a job that is gone.
func (f *Filter) Forget(uid string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.jobs, uid)
}

func (f *Filter) of(uid string) given {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.jobs[uid]
}

func (f *Filter) note(uid string, change func(*given)) given {
	f.mu.Lock()
	defer f.mu.Unlock()
	g := f.jobs[uid]
	change(&g)
	f.jobs[uid] = g
	return g
}

// with puts an entry at the end of a list, and drops the oldest one if the list is full.
func with[T comparable](list []T, entry T) []T {
	var none T
	if entry == none {
		return list
	}
	list = append(slices.DeleteFunc(slices.Clone(list), func(old T) bool { return old == entry }), entry)
	return list[max(0, len(list)-maxGiven):]
}

// Alias stands for the id of a vertex, which a program can set. Equal ids have equal aliases until the agent restarts.
func (f *Filter) Alias(id string) string {
	if id == "" {
		return ""
	}
	mac := hmac.New(sha256.New, f.key)
	mac.Write([]byte(id))
	return fmt.Sprintf("%.16x", mac.Sum(nil))
}

// Heeding is a policy whose refusals of a job's specs may leave. Those of a path may not, since they quote it.
func (f *Filter) Heeding(uid string, p flink.Policy) flink.Policy { return heeded{p, f, uid} }

type heeded struct {
	flink.Policy

	filter *Filter
	uid    string
}

// CheckSpec implements flink.Policy.
func (p heeded) CheckSpec(s flink.Spec) error {
	refusal := p.Policy.CheckSpec(s)
	if refusal != nil {
		p.filter.note(p.uid, func(g *given) { g.refusals = with(g.refusals, refusal.Error()) })
	}
	return refusal
}
