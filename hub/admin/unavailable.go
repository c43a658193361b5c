package admin

import (
	"net/http"
	"strings"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Unavailable refuses every call, in the caller's protocol, and ends the connection: the next one may reach a leader.
func Unavailable(text string) http.Handler {
	writer := connecthttp.NewErrorWriter()

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		w.Header().Set(access.UnavailableHeader, text)
		if strings.Contains(r.Header.Get("Accept"), "text/html") { // a person opens the console
			http.Error(w, text, http.StatusServiceUnavailable)

			return
		}
		_ = writer.Write(w, r, connect.NewError(connect.CodeUnavailable, text)) // the caller is gone
	})
}

// While passes calls on as long as leading returns nil. A leader that was frozen must not answer from its old rows.
func While(leading func() error, next http.Handler) http.Handler {
	refuse := Unavailable("this replica of the hub no longer leads: try again")

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if leading() != nil {
			refuse.ServeHTTP(w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}
