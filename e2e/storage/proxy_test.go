//go:build long

package storage

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// refuseByWord refuses calls by a word in their path, as a policy would.
func refuseByWord(server http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(io.LimitReader(r.Body, 16<<10)) // A list of paths is short, and the rest of an upload streams.
		if word := refusingWord(r, body); err != nil || strings.Contains(r.RequestURI, word) || bytes.Contains(body, []byte(word)) {
			http.Error(w, "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>", http.StatusForbidden)
			return
		}
		r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), r.Body))
		server.ServeHTTP(w, r)
	})
}

// refusingWord is the word that refuses calls of this kind. S3 and GCS also delete by a POST with a list.
func refusingWord(r *http.Request, body []byte) string {
	switch {
	case r.Method == http.MethodGet, r.Method == http.MethodHead:
		return "unreadable"
	case r.Method == http.MethodDelete, r.URL.Query().Has("delete"), bytes.Contains(body, []byte("\nDELETE ")):
		return "undeletable"
	}
	return "unwritable"
}

// refuseWholeTrees is refuseByWord for a storage that deletes a directory by one call. A path within it refuses that call too.
func refuseWholeTrees(server http.Handler) http.Handler {
	var (
		mu   sync.Mutex
		kept []string
	)
	return refuseByWord(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		if strings.Contains(r.URL.Path, "undeletable") {
			kept = append(kept, r.URL.Path)
		}
		hasKept := slices.ContainsFunc(kept, func(path string) bool { return strings.HasPrefix(path, r.URL.Path+"/") })
		mu.Unlock()
		if r.Method == http.MethodDelete && hasKept {
			http.Error(w, `{"error":{"code":"AuthorizationPermissionMismatch","message":"Access Denied"}}`, http.StatusForbidden)
			return
		}
		server.ServeHTTP(w, r)
	}))
}
