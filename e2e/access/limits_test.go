package access

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub"
)

func withoutPauses(c *hub.Config) { c.Access.RateLimit.TenantTime = 100 }

// openWatch returns the first message of a watch, which stays open until ctx ends.
func (c caller) openWatch(ctx context.Context, tenant string) (string, error) {
	request := fmt.Sprintf(`{"tenant": %q}`, tenant)
	body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+c.addr+"/waterwheel.admin.v1.FleetService/WatchJobs", bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	req.Header.Set("Content-Type", "application/connect+json")
	req.Header.Set("Authorization", "Bearer "+c.bearer)
	resp, err := c.client.Do(req) //nolint:bodyclose // the watch stays open until the test ends
	if err != nil {
		return "", err
	}
	first, err := firstMessage(resp.Body)
	go func() {
		_, _ = io.Copy(io.Discard, resp.Body)
		_ = resp.Body.Close()
	}()

	return string(first), err
}

func (v *vendor) callerOf(tenant, name, role string) caller {
	v.t.Helper()

	return v.caller(v.secretOf(v.token(v.root, name, fmt.Sprintf("--tenant %s --role %s", tenant, role))), "")
}

func TestWatchesCountForEachTenant(t *testing.T) {
	v := newVendor(t, withoutPauses)
	v.customer("acme")
	v.customer("globex")
	opened := 0
	for i := range 3 {
		viewer := v.callerOf("acme", fmt.Sprint("viewer", i), "viewer")
		for range 70 {
			first, err := viewer.openWatch(t.Context(), "acme")
			check(t, err)
			if !strings.Contains(first, "too many watches") {
				opened++
			}
		}
	}
	first, err := v.callerOf("globex", "viewer", "viewer").openWatch(t.Context(), "globex")
	if opened != 200 || err != nil || !strings.Contains(first, "snapshot") {
		t.Errorf("acme has %d watches, want 200; globex got %q, %v", opened, first, err)
	}
}

func TestCallsWithoutACredentialAreLimitedAndKeepNobodyOut(t *testing.T) {
	v := newVendor(t)
	stranger, known := v.caller("", ""), v.callerOf("default", "ci", "viewer")
	if got := stranger.call("AccessService/GetLogin", "{"+strings.Repeat(" ", 100<<10)+"}"); codeOf(t, got) == "ok" {
		t.Error("a large request without a credential was read")
	}
	var refused atomic.Bool
	eventually(t, "a refusal", func() bool {
		var all sync.WaitGroup
		for range 400 {
			all.Go(func() {
				got, _ := stranger.post(t.Context(), "AccessService/GetLogin", "application/json", strings.NewReader("{}"))
				refused.CompareAndSwap(false, strings.Contains(string(got), "without a valid credential"))
			})
		}
		all.Wait()

		return refused.Load()
	})
	if got := known.call(whoAmI, "{}"); codeOf(t, got) != "ok" {
		t.Errorf("a token from the same address: %s", got)
	}
}

func TestIdleConnectionsOfStrangersGiveWay(t *testing.T) {
	v := newVendor(t)
	known := v.callerOf("default", "ci", "viewer")
	watch, endWatch := context.WithCancel(t.Context())
	defer endWatch()
	_, err := known.openWatch(watch, "default")
	check(t, err)
	config := known.client.Transport.(*http.Transport).TLSClientConfig.Clone()
	config.NextProtos = []string{"h2"}
	oldest, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", v.addr)
	check(t, err)
	defer oldest.Close()
	_, err = oldest.Write([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00")) // it may now be idle for two minutes
	check(t, err)
	for range 500 {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", v.addr)
		check(t, err)
		t.Cleanup(func() { _ = conn.Close() })
	}
	check(t, oldest.SetReadDeadline(time.Now().Add(time.Minute)))
	if _, err := io.Copy(io.Discard, oldest); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the oldest connection without a credential is still open")
	}
	for _, c := range []caller{known, v.caller(known.bearer, "")} {
		if got := c.call(whoAmI, "{}"); codeOf(t, got) != "ok" {
			t.Error(got)
		}
	}
}

func TestTheJobsOfATenantTakeOnlyAPartOfTheHubsMemory(t *testing.T) {
	v := newVendor(t, withoutPauses)
	v.customer("acme")
	ci := v.callerOf("acme", "ci", "operator")
	apply := func(name string, kib int) string {
		return ci.call("JobService/ApplyJob", fmt.Sprintf(`{"job": {"metadata": {"tenant": "acme", "name": %q}, "spec": {"cluster": "acme-1", "flinkVersion": "2.3",
			"jar": {"uri": "local:///j.jar"}, "files": [{"path": "a", "content": %q}]}}}`, name, strings.Repeat("<", kib<<10)))
	}
	n := 0
	for n < 1000 && codeOf(t, apply(fmt.Sprint("j", n), 60)) == "ok" {
		n++
	}
	if got := apply("more", 60); n < 100 || !strings.Contains(got, "of the hub's memory, which is the limit") {
		t.Fatalf("after %d jobs: %.300s", n, got)
	}
	if got := apply("j0", 1); codeOf(t, got) != "ok" {
		t.Errorf("a job that shrinks: %s", got)
	}
	v.must(v.root, "tenant quota acme --jobs 5000")
	if got := apply("more", 60); codeOf(t, got) != "ok" {
		t.Errorf("with a quota: %.300s", got)
	}
}
