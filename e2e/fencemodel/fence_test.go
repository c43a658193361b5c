package fencemodel

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	snapshots = flag.Uint("snapshots", 3, "snapshots of the old side, 3 or 4")
	restarts  = flag.Uint("restarts", 1, "restarts of the old job, 1 to 9")
)

type rule string

const (
	markerBeforeList   rule = "marker before list"
	gateBeforeCommit   rule = "commit gate"
	metadataBeforeGate rule = "metadata before the gate"
	gateBeforeRestore  rule = "restore gate"
	keepRefused        rule = "keep refused checkpoints"
	keepAtEnd          rule = "keep checkpoints at the end"
	voidRecords        rule = "void records"
	voidBeforeGate     rule = "void record before the marker is read"
	originRecords      rule = "origin records"
	announceStops      rule = "announce stops"
	chooseOnce         rule = "choose once"
	prefixPerTerm      rule = "prefix per term"
	noFileMerging      rule = "no file merging"
	noRestoreAfterStop rule = "no restore after the savepoint of a stop"
)

const (
	twice   = "input is committed twice"
	missing = "input is missing"
	deleted = "the chosen snapshot is deleted"
	stuck   = "the new term waits although no stop is open"
)

func (m *model) violation(s *state) string {
	var parts set
	for n := range s.last + 1 {
		if s.committed.has(n) {
			part := s.holds[n].size()
			if parts.has(part) {
				return twice
			}
			parts |= only(part)
		}
	}
	next, restored, rest := m.newTerm[s.at], s.holds[s.chosen].size(), s.committed&newTransaction != 0
	switch {
	case rest && parts.newest() > restored:
		return twice
	case next == done && (!rest || (parts&below(restored+1)).size() < restored):
		return missing
	case next != done && s.hasChosen && s.lost.has(s.chosen):
		return deleted
	case m.without == "" && next == readEnded && s.mustWait(s.ended) && !s.stopOpen:
		return stuck
	}

	return ""
}

type result struct {
	states, finished, waiting, finishedFromStop int
	violation, trace                            string
}

// explore searches breadth-first, so the first violation has a shortest trace.
func explore(t *testing.T, without rule) result {
	t.Helper()
	if *snapshots < 3 || *snapshots > 4 || *restarts < 1 || *restarts > 9 {
		t.Fatalf("-snapshots %d must be 3 or 4, and -restarts %d must be 1 to 9", *snapshots, *restarts)
	}
	type node struct {
		state
		text   string
		n      uint8
		parent int
	}
	m := newModel(without, uint8(*snapshots), uint8(*restarts))
	nodes, seen, i := []node{{state: initial}}, map[state]bool{initial: true}, 0
	m.emit = func(s state, text string, n uint8) {
		if !seen[s] {
			seen[s] = true
			nodes = append(nodes, node{s, text, n, i})
		}
	}
	var r result
	for ; i < len(nodes); i++ {
		s := nodes[i].state
		if r.violation = m.violation(&s); r.violation != "" {
			var lines []string
			for n := nodes[i]; n.text != ""; n = nodes[n.parent] {
				lines = append(lines, strings.ReplaceAll(n.text, "#", strconv.Itoa(int(n.n))))
			}
			slices.Reverse(lines)
			r.trace = fmt.Sprintf("%s\n=> %s", strings.Join(lines, "\n"), r.violation)

			break
		}
		switch next := m.newTerm[s.at]; {
		case next == done && s.stops.has(s.chosen):
			r.finishedFromStop++
		case next == done:
			r.finished++
		case next == readEnded && s.mustWait(s.ended):
			r.waiting++
		}
		m.oldEvents(s)
		m.oldJobManager(s)
		m.oldLateSteps(s)
		m.newTermSteps(s)
	}
	r.states = len(nodes)

	return r
}

func TestNoOrderOfStepsBreaksTheFence(t *testing.T) {
	r := explore(t, "")
	if r.violation != "" {
		t.Fatalf("counterexample:\n%s", r.trace)
	}
	if r.finished == 0 || r.finishedFromStop == 0 || r.waiting == 0 {
		t.Fatalf("the new term must finish from a checkpoint, finish from a stop, and wait, each in some states: %+v", r)
	}
	t.Logf("%d states", r.states)
}

func TestEachRuleIsNeeded(t *testing.T) {
	for _, without := range []rule{
		markerBeforeList, gateBeforeCommit, metadataBeforeGate, gateBeforeRestore, keepRefused, keepAtEnd, voidRecords,
		voidBeforeGate, originRecords, announceStops, chooseOnce, prefixPerTerm, noFileMerging, noRestoreAfterStop,
	} {
		t.Run(string(without), func(t *testing.T) {
			r := explore(t, without)
			if r.violation == "" {
				t.Fatalf("no counterexample in %d states", r.states)
			}
			t.Logf("without the rule:\n%s", r.trace)
		})
	}
}
