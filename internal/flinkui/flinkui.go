package flinkui

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"strings"

	"connectrpc.com/connect/v2"
)

// policy runs a page without an origin, and lets it load nothing from other servers.
const policy = "sandbox allow-scripts; default-src 'self' data: blob:; script-src 'self' 'unsafe-inline' 'unsafe-eval' blob: data:; " +
	"style-src 'self' 'unsafe-inline'; object-src 'none'; frame-src 'none'; form-action 'none'; frame-ancestors 'none'"

// Page is an answer of Flink.
type Page struct {
	Status      int
	ContentType string
	Body        []byte
}

// Reader gets a page by its path and query. Its errors are those of Connect.
type Reader func(ctx context.Context, path string) (Page, error)

// Split divides a request's path after a prefix, such as /flink/, into the key of a link and the path in Flink.
func Split(r *http.Request, prefix string) (key, rest string) {
	key, _, _ = strings.Cut(strings.TrimPrefix(r.URL.EscapedPath(), prefix), "/")
	rest = strings.TrimPrefix(r.URL.EscapedPath(), prefix+key)
	if rest != "" && r.URL.RawQuery != "" {
		rest += "?" + r.URL.RawQuery
	}
	return key, rest
}

// Serve answers a request for a path in Flink. The caller has checked the key of the link, which is the only credential.
func Serve(w http.ResponseWriter, r *http.Request, rest string, read Reader) {
	h := w.Header()
	protect(h)
	// A sandboxed page has the origin null, and Flink's scripts send all requests with credentials.
	h.Set("Access-Control-Allow-Origin", "null")
	h.Set("Access-Control-Allow-Credentials", "true")
	switch {
	case r.Header.Get("Sec-Fetch-Site") == "same-origin" && r.Header.Get("Sec-Fetch-Dest") != "document":
		Refuse(w, r, http.StatusForbidden, "A page of this server may not load Flink's files: open the link in a tab of its own")
	case r.Method == http.MethodOptions:
		h.Set("Access-Control-Allow-Headers", "Cache-Control, Content-Type")
		w.WriteHeader(http.StatusNoContent)
	case r.Method != http.MethodGet:
		h.Set("Allow", http.MethodGet)
		Refuse(w, r, http.StatusMethodNotAllowed, "Flink's UI is read-only here: change the job with waterwheel")
	case rest == "": // Flink's links are relative
		h.Set("Location", "./"+path.Base(r.URL.EscapedPath())+"/")
		w.WriteHeader(http.StatusFound)
	default:
		page, err := read(r.Context(), rest)
		if err != nil {
			Refuse(w, r, statusOf(err), messageOf(err))
			return
		}
		write(w, page)
	}
}

func protect(h http.Header) {
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-store")
	// Browsers show no sandboxed page with the first header, and the second would hide a page's own files from it.
	h.Del("Cross-Origin-Opener-Policy")
	h.Del("Cross-Origin-Resource-Policy")
}

func write(w http.ResponseWriter, p Page) {
	if p.Status != http.StatusOK && (p.Status < 400 || p.Status > 599) {
		p.Status = http.StatusBadGateway
	}
	if p.ContentType == "" {
		p.ContentType = "text/plain; charset=utf-8"
	}
	w.Header().Set("Content-Type", p.ContentType)
	w.WriteHeader(p.Status)
	_, _ = w.Write(p.Body) // the browser is gone
}

// Refuse answers with an error: as text in a tab, otherwise in the form that Flink's UI shows.
func Refuse(w http.ResponseWriter, r *http.Request, status int, text string) {
	protect(w.Header())
	if r.Header.Get("Sec-Fetch-Dest") == "document" {
		http.Error(w, text, status)
		return
	}
	body, _ := json.Marshal(map[string][]string{"errors": {text}}) //nolint:errchkjson // strings always encode
	write(w, Page{Status: status, ContentType: "application/json", Body: body})
}

func messageOf(err error) string {
	if e, ok := errors.AsType[*connect.Error](err); ok && e.Message() != "" {
		return e.Message()
	}
	return err.Error()
}

func statusOf(err error) int {
	switch connect.CodeOf(err) {
	case connect.CodePermissionDenied, connect.CodeUnauthenticated:
		return http.StatusForbidden
	case connect.CodeInvalidArgument:
		return http.StatusBadRequest
	case connect.CodeNotFound:
		return http.StatusNotFound
	case connect.CodeFailedPrecondition:
		return http.StatusConflict
	case connect.CodeResourceExhausted:
		return http.StatusTooManyRequests
	default:
		return http.StatusServiceUnavailable
	}
}
