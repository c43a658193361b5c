package doctor

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/identity/identitytest"
)

func TestAnAgentThatHasJoinedIsCheckedWithItsOwnRootsAndCertificate(t *testing.T) {
	const uid = "0123456789abcdef0123456789abcdef"
	hub, other := identitytest.New(t, "td"), identitytest.New(t, "td")
	addr := listen(t, handshakes(hubTLS(hub, hub.Hub(time.Hour))))
	none := identity.Pool()
	for _, c := range []struct {
		member Member
		level  Level
		text   string
	}{
		{Member{hub.Source(hub.Cluster(uid, time.Hour)), none}, OK, "TLS 1.3 end to end"},
		{Member{other.Source(other.Cluster(uid, time.Hour)), identity.Pool(hub.Root)}, Fail, "waterwheel root status --bundle"},
		{Member{other.Source(other.Cluster(uid, time.Hour)), none}, Fail, "invited by another hub"},
		{Member{hub.Source(other.Cluster(uid, time.Hour)), none}, Fail, "the hub refuses this agent's certificate"},
		{Member{hub.Source(other.Cluster(uid, time.Minute)), none}, OK, "TLS 1.3 end to end"}, // expired: the agent asks for a new one
	} {
		got := Hub{Address: addr, Pin: identity.Pin(hub.Root), Member: &c.member}.at(t)[2]
		if got.Level != c.level || !strings.Contains(got.Finding+got.Remedy, c.text) {
			t.Errorf("got %+v, want %s with %q", got, c.level, c.text)
		}
	}
}

func TestTheStreamIsGoodOnlyIfARunningAgentHasIt(t *testing.T) {
	for _, c := range []struct {
		stream  Stream
		answers bool
		want    Level
	}{
		{Stream{Connected: true}, true, OK},
		{Stream{Error: "another agent has this identity"}, true, Fail},
		{Stream{}, true, Warn},
		{Stream{}, false, Warn},
	} {
		got := StreamCheck(func(context.Context) (Stream, bool) { return c.stream, c.answers }).Look(t.Context())[0]
		if got.Level != c.want || !strings.Contains(got.Finding, c.stream.Error) {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
