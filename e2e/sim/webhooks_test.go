package sim_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/hub/notify"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// hookPath is the secret part of each webhook's URL.
const hookPath = "/T0P5ECRET/"

// receiver is the other end of all webhooks. It checks signatures, and keeps a line for each event.
type receiver struct {
	f *fleet

	mu      sync.Mutex // guards what follows
	secrets map[string]string
	answers map[string]int // by webhook; 0: 200; negative: none
	lines   map[string][]string
	ids     map[string][]string // of all attempts
	message string              // of the last event
}

func withReceiver(t *testing.T, test func(*fleet, *receiver)) {
	t.Helper()
	t.Parallel()
	dir := memoryDir(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, dir, func(c *hub.Config) { c.Webhooks.Allow = []string{"http://hooks.test"} })
		defer closeWorld(t, f.World)
		r := &receiver{f: f, secrets: map[string]string{}, answers: map[string]int{}, lines: map[string][]string{}, ids: map[string][]string{}}
		var port sim.Port
		server, listener := &http.Server{Handler: r, ReadHeaderTimeout: time.Minute}, port.Listen()
		go func() { _ = server.Serve(listener) }()
		defer server.Close()
		f.Receivers = notify.Network{Dial: sim.NewLink(&port).Dial, Lookup: func(context.Context, string) ([]netip.Addr, error) {
			return []netip.Addr{netip.MustParseAddr("203.0.113.5")}, nil
		}}
		r.restartHub(0)
		f.run("tenant create acme")
		test(f, r)
	})
}

func (r *receiver) restartHub(away time.Duration) {
	r.f.must(r.f.StopHub())
	sleep(away)
	r.f.must(r.f.StartHub(r.f.t.Context()))
}

func (r *receiver) create(name, flags string) (secret string) {
	secret = strings.Fields(r.f.run(fmt.Sprintf("webhook create %s --url http://hooks.test%s%[1]s %[3]s", name, hookPath, flags)))[0]
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secrets[name] = secret
	return secret
}

func (r *receiver) answer(name string, status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers[name] = status
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body)
	switch status := r.take(strings.TrimPrefix(req.URL.Path, hookPath), req.Header, body); {
	case status < 0:
		<-req.Context().Done()
	case status > 0:
		w.WriteHeader(status)
	}
}

func (r *receiver) take(name string, h http.Header, body []byte) (status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(r.secrets[name], "whsec_"))
	mac, id := hmac.New(sha256.New, key), h.Get("Webhook-Id")
	fmt.Fprintf(mac, "%s.%s.%s", id, h.Get("Webhook-Timestamp"), body)
	var e struct {
		SpecVersion, ID, Type, Subject, Text string
		Data                                 struct{ By, Message string }
	}
	if h.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) || json.Unmarshal(body, &e) != nil ||
		e.Text == "" && (e.SpecVersion != "1.0" || e.ID != id) {
		r.f.t.Errorf("%s got %v %s", name, h, body)
	}
	r.ids[name] = append(r.ids[name], id)
	if r.answers[name] == 0 {
		r.message = e.Data.Message
		by := e.Data.By[strings.LastIndex(e.Data.By, "/")+1:]
		r.lines[name] = append(r.lines[name], strings.TrimSpace(e.Text+strings.TrimPrefix(e.Type, "dev.waterwheel.")+" "+e.Subject+" "+by))
	}
	return r.answers[name]
}

// got wants a webhook to have got just these events since the last call.
func (r *receiver) got(name string, want ...string) {
	r.f.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.lines[name], want) {
		r.f.t.Errorf("%s got %q, want %q", name, r.lines[name], want)
	}
	delete(r.lines, name)
}

// read wants the message of the last event to have a text.
func (r *receiver) read(want string) {
	r.f.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !strings.Contains(r.message, want) {
		r.f.t.Errorf("the message %q lacks %q", r.message, want)
	}
}

func (r *receiver) attempts(name string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.ids[name])
}

func runs(class string) func(*flink.Spec) { return func(s *flink.Spec) { s.Jar.EntryClass = class } }

func TestWebhooksHearOfTheirTenantOnly(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		apply := func(job, class string) {
			f.answers(sized(f, job, "north", runs(class)), "apply -f -", cli.ExitOK)
			sleep(10 * time.Minute)
		}
		north := f.join("north", "default")
		south := f.join("south", "default", "acme")
		apply("default/old", sim.Throws)
		r.create("all", "")
		r.create("chat", "--format slack --events cluster.lost,failover.completed")
		r.create("other", "--tenant acme")
		apply("default/j", sim.Works)
		r.got("all") // it is not told of the past

		apply("default/bad", sim.Throws)
		r.got("all", "job.stopped job/bad")
		f.delete("bad")
		f.delete("old")
		apply("default/j", sim.Crashes)
		r.got("all", "job.rolledback job/j agent")
		r.restartHub(10 * time.Minute)
		f.rest()
		r.got("all")
		f.run("rollback j")
		r.restartHub(0) // before the hub has looked
		f.rest()
		f.run("rollback j --to 1") // changes nothing
		f.rest()
		r.got("all", "job.rolledback job/j test")

		north.Link.Cut()
		north.Place.Kill(f.job("j").GetMetadata().GetUid())
		f.mayRunTwice()
		f.rest()
		r.got("all", "cluster.lost cluster/north")
		r.got("other")
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		south.Link.Cut()
		r.restartHub(0)
		f.rest()
		r.got("all", "failover.started job/j test", "cluster.lost cluster/south", "failover.blocked job/j test")
		south.Link.Heal()
		f.rest()
		north.Link.Heal()
		f.rest()
		r.got("all", "cluster.back cluster/south", "failover.completed job/j test", "cluster.back cluster/north")
		r.got("chat", "Cluster north is lost", "Cluster south is lost", "Job default/j has failed over from north to south")
		r.got("other", "cluster.lost cluster/south", "cluster.back cluster/south")
	})
}

func TestAWebhookHearsOnceOfEachSlotThatRestsOrWasLeft(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		f.join("north", "default")
		f.join("south", "default")
		r.create("slots", "--events job.slot")
		r.create("other", "--tenant acme")
		f.reads("default/copy", "north", "orders@db")
		f.rest()

		f.run("suspend copy --wait")
		sleep(flink.SlotMayRest - 5*time.Minute)
		r.got("slots")
		sleep(10 * time.Minute)
		r.got("slots", "job.slot job/copy")
		r.read("SELECT pg_drop_replication_slot('orders');")
		r.restartHub(time.Minute)
		sleep(flink.SlotMayRest)
		f.run("resume copy --wait")
		f.rest()
		r.got("slots")

		f.reads("default/copy", "north", "refunds@db")
		sleep(20 * time.Minute)
		r.got("slots", "job.slot job/copy")
		r.read("slot orders is left behind")
		f.run("move copy --to south")
		r.restartHub(time.Minute)
		f.rest()
		r.got("slots")

		f.run("delete job copy --wait")
		f.rest()
		r.got("slots", "job.slot job/copy")
		r.read("SELECT pg_drop_replication_slot('refunds');")
		r.restartHub(time.Minute)
		f.rest()
		r.got("slots")
		r.got("other")
	})
}

func TestWebhookRetriesAreBoundedAndOutlastARestart(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		north := f.join("north", "default")
		for name, status := range map[string]int{"a-silent": -1, "b-down": http.StatusServiceUnavailable, "c-well": 0} {
			r.create(name, "")
			r.answer(name, status)
		}
		north.Link.Cut()
		sleep(100 * time.Second)
		r.got("c-well", "cluster.lost cluster/north")
		f.answers("", "webhook test b-down", cli.ExitError, "not delivered: 503 Service Unavailable")
		f.rest()
		r.restartHub(time.Minute)
		r.answer("b-down", 0)
		f.rest()
		r.got("b-down", "cluster.lost cluster/north")
		sleep(2 * time.Hour)
		ids := r.attempts("a-silent")
		if len(ids) < 10 || len(ids) > 100 || !slices.Equal(slices.Compact(ids), r.attempts("c-well")) {
			f.t.Errorf("attempts: %v, and %v", r.attempts("a-silent"), r.attempts("c-well"))
		}
		f.answers("", "webhook list -o json", cli.ExitOK, `"givenUp": "1"`, "no answer within 10s", "!waiting")
		if n := metric(f.t, f.World, "waterwheel_hub_webhook_waiting_events"); n != 0 {
			f.t.Errorf("%d events wait", n)
		}
	})
}

func TestAWebhookGetsFewRequestsInAStorm(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		f.must(f.StopAgent(f.join("north", "default")))
		for i := range 1000 {
			f.apply(fmt.Sprintf("j%03d", i), "north", 1)
		}
		r.create("chat", "--format slack --events job.stopped")
		f.run("cluster remove north --force")
		sleep(time.Minute)
		var want []string
		for i := range 20 {
			want = append(want, fmt.Sprintf("Job default/j%03d needs a person: it has stopped in north", i))
		}
		want[19] += " (and 980 more)"
		r.got("chat", want...)
	})
}

func TestAWebhooksSecretsAreNeitherShownNorStored(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		secret := strings.TrimPrefix(r.create("chat", "--format slack"), "whsec_")
		hidden := func(stdin, line string, code int, words ...string) {
			f.t.Helper()
			f.answers(stdin, line, code, append(words, "!"+hookPath, "!"+secret)...)
		}
		hidden("", "webhook test chat", cli.ExitOK, "delivered: 200 OK")
		hidden("", "webhook list", cli.ExitOK, "http://hooks.test", "test delivered")
		hidden("", "webhook list --tenant acme", cli.ExitOK, "No webhooks")
		hidden("", "webhook delete chat --tenant acme", cli.ExitNotFound)
		hidden("", "audit", cli.ExitOK, "webhook.create", "webhook.test")
		hidden("https://example.net"+hookPath+"\n", "webhook create b --url-file -", cli.ExitUsage, "add https://example.net to webhooks.allow")
		hidden("", "webhook create http://hooks.test"+hookPath+" --url b --events job --format xml", cli.ExitUsage, "name", "format", "events", "url")
		hidden("", "webhook create chat --url http://hooks.test"+hookPath, cli.ExitConflict, "already")
		for i := range 9 {
			r.create(fmt.Sprint("more-", i), "")
		}
		hidden("", "webhook create last --url http://hooks.test"+hookPath, cli.ExitConflict, "10 webhooks")

		f.backup()
		file, err := os.ReadFile(f.backupFile())
		f.must(err)
		key, _ := base64.StdEncoding.DecodeString(secret)
		if text := string(file); !strings.Contains(text, "http://hooks.test") || strings.Contains(text, hookPath) || has(text, key) {
			f.t.Error("the backup lacks the webhook, or has its secrets")
		}
		f.restore()
		hidden("", "webhook test chat", cli.ExitOK) // the receiver knows the old secret only
		hidden("", "webhook delete chat", cli.ExitOK)
		hidden("", "webhook test chat", cli.ExitNotFound)
	})
}
