package cli

import (
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// hubWarning prints the first warning that the hub sends with an answer. Later ones differ only in their figures.
type hubWarning struct {
	next    http.RoundTripper
	to      io.Writer // nil: nobody is told
	printed sync.Once
}

// RoundTrip implements http.RoundTripper.
func (w *hubWarning) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := w.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if text := resp.Header.Get(access.WarningHeader); text != "" && w.to != nil {
		w.printed.Do(func() { fmt.Fprintln(w.to, "warning: "+oneLine(text)) })
	}
	return resp, nil
}
