package admin_test

import (
	"fmt"
	"io"
	"testing"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/backup"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/notify"
)

func TestErrorsOfTheOtherPartsHaveTheirKind(t *testing.T) {
	for _, c := range []struct {
		err  error
		want admin.Kind
	}{
		{&jobs.Invalid{}, admin.Invalid},
		{ca.ErrName, admin.Invalid},
		{&jobs.Conflict{Field: "metadata.generation"}, admin.Changed},
		{&jobs.Conflict{Field: "spec.cluster"}, admin.State},
		{backup.ErrBusy, admin.State},
		{notify.ErrNotFound, admin.NotFound},
		{io.EOF, admin.Fault},
	} {
		if got := admin.RefusalOf(fmt.Errorf("apply: %w", c.err)); got.Kind != c.want {
			t.Errorf("%#v: got %+v, want the kind %d", c.err, got, c.want)
		}
	}
}
