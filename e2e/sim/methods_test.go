package sim_test

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// Reasons for which TestMix does not call a method.
const (
	ofRestore = "needs a restore, which TestRestoreInAMix adds to the mix"
	ofTenants = "needs several tenants, which TestTenantsStayApart has"
	ofCallers = "changes who may call the hub, and no job"
	ofRoots   = "changes certificates over days; root_test.go has the scenarios"
	ofHooks   = "changes who hears of events, and no job"
	onlyReads = "changes nothing; it lacks the mark because its answer comes from an agent"
)

// excused are the writing methods that no verb calls.
var excused = map[string]string{
	"CreateBackup": ofRestore, "SettleJob": ofRestore,
	"SkipCluster": "needs a restore with a cluster that stays away; restore_test.go has the scenarios",

	"CreateTenant": ofTenants, "SetTenantRules": ofTenants, "SetClusterTenants": ofTenants,
	"SetTenantQuota":    "only makes the hub refuse a spec, as a wrong field does",
	"DeleteTenant":      "is refused while the tenant has a job",
	"RebalanceClusters": "moves nothing unless a cluster has many jobs; its moves are those of MoveJob",
	"StartRehearsal":    "runs a job of its own, and changes no other; rehearsal_test.go has the scenarios",
	"CheckManifest":     "reads a text, and then is CheckJob",
	"TryManifest":       "reads a text, and then is TryJob",

	"DiscoverTable":      "is one or two of TryJob",
	"DiscoverInManifest": "reads a text, and then is DiscoverTable",

	"IssueAdmin": ofCallers, "RevokeAdmin": ofCallers, "SignOutUser": ofCallers,
	"CreateToken": ofCallers, "RevokeToken": ofCallers, "GrantRole": ofCallers, "RevokeRole": ofCallers,
	"RotateRoot": ofRoots, "RetireRoots": ofRoots,
	"CreateWebhook": ofHooks, "DeleteWebhook": ofHooks, "TestWebhook": ofHooks,
	"StreamLogs": onlyReads, "OpenFlinkUI": onlyReads, "ReadFlink": onlyReads,
	"TryJob": "it changes no job: try_test.go has its scenarios",
}

// TestTheMixDrawsEveryWritingMethod does the verbs one after the other, and records the calls that the hub accepts. It also
// wants each of drawnUses to succeed.
func TestTheMixDrawsEveryWritingMethod(t *testing.T) {
	t.Parallel()
	writing := writingMethods()
	var mu sync.Mutex // the controller calls too
	called := map[string]bool{}
	var lines []string
	missing := func() []string {
		mu.Lock()
		defer mu.Unlock()
		methods := slices.DeleteFunc(slices.Clone(writing), func(method string) bool { return called[method] || excused[method] != "" })
		return append(methods, missingUses(lines)...)
	}
	record := func(procedure string) {
		mu.Lock()
		defer mu.Unlock()
		called[path.Base(procedure)] = true
	}
	// A verb makes random choices, so one round can miss a method.
	for round := range uint64(40) {
		for _, some := range slices.Backward(verbsByFeature) {
			if len(missing()) > 0 {
				lines = append(lines, doEach(t, some, round, record)...)
			}
		}
	}
	for _, method := range missing() {
		t.Errorf("no verb of the mix calls %s with success: add one to verbs, or a reason to excused", method)
	}
	for _, method := range slices.Sorted(maps.Keys(excused)) {
		if called[method] || !slices.Contains(writing, method) {
			t.Errorf("%s is drawn, or is no writing method: remove it from excused", method)
		}
	}
}

// doEach does verbs in a new scenario, and ends the faults after each. The scenario has no ending, whose calls are no verbs.
func doEach(t *testing.T, verbs []verb, seed uint64, record func(procedure string)) (succeeded []string) {
	t.Helper()
	play(t, nil, func(s *scenario) {
		s.rand, s.world.Answered = rand.New(rand.NewPCG(seed, 0)), record
		defer func() { succeeded = s.succeeded }()
		for _, v := range verbs {
			if v.do(s); s.deleted {
				return
			}
			s.needMemory(0)
			for _, name := range clusterNames {
				s.repair(name)
			}
			s.wait(5 * time.Second)
		}
		s.deleted = true
	})
	return succeeded
}

// writingMethods are those of the admin API without the mark NO_SIDE_EFFECTS, by which clients also tell what they may repeat.
func writingMethods() (names []string) {
	protoregistry.GlobalFiles.RangeFilesByPackage("waterwheel.admin.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for k := range methods.Len() {
				options, _ := methods.Get(k).Options().(*descriptorpb.MethodOptions)
				if options.GetIdempotencyLevel() != descriptorpb.MethodOptions_NO_SIDE_EFFECTS {
					names = append(names, string(methods.Get(k).Name()))
				}
			}
		}
		return true
	})
	slices.Sort(names)
	return names
}
