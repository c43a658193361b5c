package fleet

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestATaskIsNamedWhileItRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said strings.Builder
		p := newTeller(&said)
		long := func() error {
			time.Sleep(50 * time.Second)
			return nil
		}
		if err := p.task("node image", long); err != nil {
			t.Error(err)
		}
		broken := errors.New("no space")
		if err := p.task("helm", func() error { return broken }); !errors.Is(err, broken) {
			t.Errorf("got %v", err)
		}
		want := "  20.0 s  node image: still working after 20 s\n  40.0 s  node image: still working after 40 s\n" +
			"  50.0 s  node image: ready after 50.0 s\n  50.0 s  helm: failed after 0.0 s\n"
		if said.String() != want {
			t.Errorf("got\n%swant\n%s", said.String(), want)
		}
	})
}
