package archtest

import (
	"fmt"
	"strings"
	"testing"
)

// example is a tree of one file, or of several, and what a rule says of it: "" for nothing.
type example struct {
	path, text string
	want       string
}

// examples prove of each rule that it can fail, and that it leaves alone what it should.
var examples = map[string][]example{
	"top level": {
		{"tools/x.sh", "", `tools/x.sh: "tools" may not stand at the top level`},
		{"NOTES", "", `"NOTES" may not stand`},
		{".ci/run", "", ""},
		{"hub/x.txt", "", ""},
		{"LICENSE", "", ""},
	},
	"directory names": {
		{"hub/util/x.txt", "", `may not be called "util"`},
		{"internal/store/mocks/x.go", "package mocks", `may not be called "mocks"`},
		{"hub/utility/x.txt", "", ""},
		{"docs/types.md", "", ""},
	},
	"direction": {
		{"flink/x.go", imports("internal/wire"), "flink may not import internal/wire: the domain knows nobody"},
		{"flink/plan/x.go", imports("flink"), ""},
		{"internal/wire/x.go", imports("hub/store"), "internal is below hub and agent"},
		{"internal/wire/x.go", imports("flink/plan"), ""},
		{"hub/x.go", imports("agent"), "never each other"},
		{"agent/session/x_test.go", imports("hub/session"), "never each other"},
		{"hub/session/x.go", imports("hub/jobs"), "parts of one parent meet in its wiring"},
		{"hub/session/x.go", imports("hub/store"), ""},
		{"hub/admin/x.go", imports("hub/jobs"), ""},
		{"hub/admin/x.go", imports("hub"), "a part does not know its wiring"},
		{"hub/jobs/x.go", imports("hub/admin"), "parts of one parent meet in its wiring"},
		{"hub/session/x.go", imports("hub/session/frame"), ""},
		{"hub/session/x.go", imports("hub/sessions"), "parts of one parent"},
		{"agent/act/x.go", imports("agent/reconcile"), "parts of one parent meet in its wiring"},
		{"agent/act/x.go", imports("agent"), "a part does not know its wiring"},
		{"agent/x.go", imports("agent/reconcile"), ""},
		{"agent/x.go", imports("hub/store"), "never each other"},
		{"agent/x.go", imports("cmd/waterwheel"), "know only what is below"},
		{"cmd/waterwheel/x.go", imports("e2e/sim"), "does not lean on its tests"},
		{"cmd/waterwheel/x.go", imports("internal/cli"), ""},
		{"e2e/sim/x.go", imports("hub"), ""},
		{"internal/dev/x.go", imports("e2e/sim"), "internal is below hub and agent"},
		{"internal/tools/generate/x.go", imports("agent/launcher"), ""},
		{"cmd/waterwheel/x.go", imports("internal/tools/release"), "tools are no part of the product"},
		{"charts/x.go", imports("hub"), "no rule knows"},
	},
	"importers": {
		{"hub/jobs/x.go", imports("proto/gen/waterwheel/agent/v1"), "is for proto/gen, internal/wire"},
		{"hub/session/x.go", imports("proto/gen/waterwheel/agent/v1"), ""},
		{"hub/jobs/x_test.go", imports("proto/gen/waterwheel/agent/v1"), ""},
		{"hub/sessions/x.go", imports("proto/gen/waterwheel/agent/v1"), "is for proto/gen, internal/wire"},
		{"hub/jobs/x.go", "package x\nimport _ \"go.etcd.io/bbolt\"", "x.go:2: go.etcd.io/bbolt is for hub/store, agent/disk only"},
		{"hub/x_test.go", "package hub\nimport _ \"google.golang.org/grpc/test/bufconn\"", "x_test.go:2: google.golang.org/grpc/test/bufconn is for internal/nettest only"},
		{"hub/jobs/x.go", "package x\nimport _ \"github.com/hashicorp/go-memdb\"", "is for hub/store only"},
		{"agent/process/x.go", "package x\nimport _ \"k8s.io/client-go/rest\"", "is for agent/kube, internal/controller only"},
		{"agent/disk/x.go", "package x\nimport _ \"go.etcd.io/bbolt/errors\"", ""},
	},
	"test helpers": {
		{"hub/x.go", imports("internal/identity/identitytest"), "internal/identity/identitytest is for tests only"},
		{"hub/x_test.go", imports("internal/identity/identitytest"), ""},
		{"e2e/sim/x.go", imports("internal/identity/identitytest"), ""},
	},
	"build tags": {
		{"agent/x_test.go", imports("e2e/framework/apiserver"), "begins with //go:build apiserver"},
		{"agent/x_test.go", "//go:build apiserver\n\n" + imports("e2e/framework/apiserver"), ""},
	},
	"admin config": {
		{"hub/admin/x.go", "package admin\ntype Config struct{ Pause func() error }", "Config.Pause is a function"},
		{"hub/admin/x.go", "package admin\ntype pauser func()\ntype Config struct{ Pause pauser }", "Config.Pause is a function"},
		{"hub/admin/x.go", "package admin\ntype Config struct{ Apply func(); Jobs *jobs.Service }", ""},
		{"hub/fleet/x.go", "package fleet\ntype Config struct{ Pause func() }", ""},
	},
	"moves": {
		{"hub/x.go", "package x\nimport \"" + module + "/flink/move\"\nvar x = m.Kind == move.Rescue", "move.Rescue is for stored moves"},
		{"hub/x.go", "package x\nfunc f() { j.Move.Canceled = true }", "only move.Decide changes a move"},
		{"hub/x.go", "package x\nfunc f() { j.Move = w.Move }", ""},
	},
	"head": {
		{"flink/move/x.go", "package x\nfunc f() { j.History.Head.Kind = k }", "only history.Record changes the head"},
		{"flink/plan/x.go", "package x\nfunc f() { p.m.Snapshot = s }", "only history.Record changes the head"},
		{"flink/plan/x.go", "package x\nfunc f() { c.End.Snapshot = p.m.Snapshot }", ""},
		{"flink/history/x.go", "package x\nfunc f() { h.Head = head }", ""},
	},
	"sentences": {
		{"flink/move/x.go", "package x\nvar x = strings.Contains(st.Message, \"lost\")", "only flink/released.go reads a sentence"},
		{"internal/cli/x.go", "package x\nfunc f() { why := s.GetMessage(); command.FindAllString(why, 1) }", "only flink/released.go reads a sentence"},
		{"hub/admin/x.go", "package x\nfunc f() { p.SetMessage(why) }", "only flink/report words a status"},
		{"flink/released.go", "package x\nvar x = strings.Contains(st.Message, \"lost\")", ""},
		{"flink/plan/x.go", "package x\nvar x = strings.Contains(j.Cause.Message, id)", ""},
	},
	"purity": {
		{"flink/x.go", "package x\nimport _ \"os/exec\"", "may not import os/exec"},
		{"flink/x.go", "package x\nimport _ \"sync/atomic\"", "may not import sync/atomic"},
		{"flink/x.go", "package x\nimport _ \"math/rand/v2\"", "may not import math/rand/v2"},
		{"flink/x.go", "package x\nimport _ \"k8s.io/api/core/v1\"", "may not import k8s.io"},
		{"flink/x.go", "package x\nimport _ \"net/http\"", "may not import net/http"},
		{"flink/x.go", "package x\nimport _ \"net/url\"\nimport _ \"crypto/sha256\"\nimport _ \"math\"", ""},
		{"flink/x.go", "package x\nimport \"time\"\nvar x = time.Now()", "x.go:3: pure code may not use time.Now"},
		{"flink/x.go", "package x\nimport clock \"time\"\nvar x = clock.Since", "may not use time.Since"},
		{"flink/x.go", "package x\nimport \"time\"\nvar x = time.Unix(1, 0).Add(time.Second)", ""},
		{"flink/x.go", "package x\nfunc f() { go f() }", "may not start a goroutine"},
		{"flink/x.go", "package x\ntype c chan int", "may not use channels"},
		{"flink/x.go", "package x\nfunc f() { select {} }", "may not use channels"},
		{"flink/x.go", "package x\nvar x = <-y", "may not use channels"},
		{"flink/x_test.go", "package x\nimport _ \"os\"", ""},
		{"agent/render/x.go", "package x\nimport _ \"k8s.io/api/core/v1\"", ""},
		{"agent/render/x.go", "package x\nimport _ \"context\"", "may not import context"},
		{"agent/kube/x.go", "package x\nimport _ \"context\"", ""},
	},
	"package doc": {
		{"hub/hub.go", "package hub", "hub: package hub has no package doc"},
		{"hub/hub.go", "// Package hub is it.\npackage hub", "hub/hub.go: the package doc stands in doc.go"},
		{"hub/doc.go", "// Package hub is it.\npackage hub", ""},
		{"cmd/x/main.go", "// Command x is it.\npackage main", ""},
		{"hub/hub_test.go", "package hub", ""},
	},
	"generated": {
		{"hub/x.go", "// Code generated by x. DO NOT EDIT.\n\npackage hub", "generated: true, under proto/gen: false"},
		{"proto/gen/x.go", "package x", "generated: false, under proto/gen: true"},
		{"proto/gen/x.go", "// Code generated by x. DO NOT EDIT.\n\npackage x", ""},
	},
	"main": {
		{"cmd/x/main.go", "package main\n" + strings.Repeat("\n", 60), "61 lines"},
		{"cmd/x/main.go", "package main\n" + strings.Repeat("\n", 59), ""},
	},
	"makefile": {
		{"Makefile", "a: b\n" + strings.Repeat("\techo\n", 6), "target a has more than 5 lines"},
		{"Makefile", "a: b\n" + strings.Repeat("\techo\n", 5) + "\nb:\n\techo\n", ""},
	},
	"honest tests": {
		{"hub/x_test.go", "package x\nimport \"time\"\nfunc f() { time.Sleep(1) }", "waits for what it wants to see"},
		{"hub/x_test.go", "package x\nimport \"time\"\nimport _ \"testing/synctest\"\nfunc f() { time.Sleep(1) }", ""},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { t.Skip() }", "may not be skipped"},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { t.Run(a, func(tt *testing.T) { tt.Skipf(a) }) }", "may not be skipped"},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { if !a && testing.Short() { return } }", "because it is long"},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { if testing.Short() { n = 3 } }", ""},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { rapid.Check(t, func(r *rapid.T) { r.Skip() }) }", ""},
		{"hub/x_test.go", "package x\nfunc f(t *testing.T) { rapid.Check(t, func(r *rapid.T) { t.Skip() }) }", "may not be skipped"},
	},
	"no init": {
		{"hub/x.go", "package x\nfunc init() {}", "x.go:2: func init"},
		{"hub/x.go", "package x\ntype a int\nfunc (a) init() {}", ""},
	},
	"children": {
		{"e2e/x/x.go", "package x\nimport \"os/exec\"\nvar x = exec.CommandContext(ctx, \"go\", \"build\")", "x.go:3: start the go command with run.Command"},
		{"e2e/x/x.go", "package x\nimport \"os/exec\"\nvar x = exec.CommandContext(ctx, \"git\", \"log\")", ""},
		{"e2e/x/x_test.go", "package x\nimport \"os/exec\"\nvar x = exec.CommandContext(ctx, \"go\", \"build\")", ""},
	},
	"circles": {
		{"flink/plan/x.go", "package plan\nfunc a() { b() }\nfunc b() { p.c() }\nfunc (p *pass) c() { a() }", "x.go:2: a comes back to itself: b, c, a"},
		{"flink/plan/x.go", "package plan\nfunc a() { a() }", "a comes back to itself: a"},
		{"flink/plan/x.go", "package plan\nfunc a() { p.a() }\nfunc (p *pass) a() {}", ""},
		{"flink/x.go", "package flink\nfunc a() { a() }", ""},
	},
	"ledger": {
		{"flink/plan/x.go", "package plan\nfunc a(p *pass) { p.m.Next = nil }", "x.go:2: p.m.Next is changed by a: make it a method of the ledger"},
		{"flink/plan/x.go", "package plan\nfunc (p *pass) a(_ int, c *RunRecord) { c.End.Gone = true }", "c.End.Gone is changed by a"},
		{"flink/plan/x.go", "package plan\nfunc (p *ledger) a(c *RunRecord) { c.End, p.m.Next = nil, nil }", ""},
		{"flink/plan/x.go", "package plan\nfunc a(p *pass, c *RunRecord) { x := c.End; x, y.Z = nil, 1 }", ""},
	},
	"unimplemented": {
		{"hub/admin/x.go", "package x\nvar x = connect.CodeUnimplemented", "hub/admin: 1 times, allowed 0"},
		{"hub/admin/x.go", "package x\ntype s struct{ agentv1.UnimplementedSyncServiceServer }", "hub/admin: 1 times"},
		{"agent/session/x.go", "package x\nfunc f() { switch y { case codes.Unimplemented: f() } }", ""},
		{"agent/session/x.go", "package x\nvar x = y == codes.Unimplemented", ""},
		{"hub/session/x.go", "package x\nvar x = []any{" + strings.Repeat("codes.Unimplemented,", 6) + "}", "6 times, allowed 5"},
		{"hub/session/x.go", "package x\nvar x = []any{" + strings.Repeat("codes.Unimplemented,", 5) + "}", ""},
	},
}

func TestEachRuleCanFailAndKnowsWhatIsRight(t *testing.T) {
	for _, rule := range Rules() {
		fails := false
		for i, ex := range examples[rule.Name] {
			t.Run(fmt.Sprintf("%s/%d", rule.Name, i), func(t *testing.T) {
				tree, err := NewTree(map[string]string{ex.path: ex.text})
				if err != nil {
					t.Fatal(err)
				}
				got := strings.Join(rule.Check(tree), "\n")
				if (ex.want == "") != (got == "") || !strings.Contains(got, ex.want) {
					t.Errorf("%s:\n%s\ngot %q, want %q", ex.path, ex.text, got, ex.want)
				}
			})
			fails = fails || ex.want != ""
		}
		if !fails {
			t.Errorf("no example proves that the rule %q can fail", rule.Name)
		}
	}
}

func TestTwoPackageDocsAreOneTooMany(t *testing.T) {
	tree, err := NewTree(map[string]string{
		"hub/doc.go": "// Package hub is it.\npackage hub", "hub/hub.go": "// Package hub is it, too.\npackage hub",
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := packageDoc(tree); len(got) != 1 || !strings.Contains(got[0], "has package docs in hub/doc.go, hub/hub.go") {
		t.Errorf("got %q", got)
	}
}

func TestSizesNameWhatIsLarge(t *testing.T) {
	tree, err := NewTree(map[string]string{
		"hub/a.go": "package hub\ntype I interface { A(); B(); C(); D(); E(); F() }\nfunc f() {\n" + strings.Repeat("\n", 500) + "}\n",
	})
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(Sizes(tree), "\n")
	for _, want := range []string{"hub/a.go: 504 lines", "interface I: 6 methods", "func f: 502 lines"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in %q", want, got)
		}
	}
}

// imports is a file that imports one package of the module.
func imports(pkg string) string { return "package x\nimport _ \"" + module + "/" + pkg + "\"" }
