//go:build long

package storage

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
)

// startProxy returns the address of a proxy for a server. As a policy would, it refuses calls by a word in their path.
func startProxy(t *testing.T, server string) string {
	t.Helper()
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server})
	forward.Transport = &http.Transport{DisableCompression: true, DisableKeepAlives: true}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || strings.Contains(r.RequestURI+string(body), refusingWord(r, body)) {
			http.Error(w, "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>", http.StatusForbidden)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		lowerMetadata(r.Header)
		forward.ServeHTTP(metadataWriter{w}, r)
	}))
	t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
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

// lowerMetadata undoes the capitals that Go gives to names of headers: Azure's client finds metadata only without them.
func lowerMetadata(header http.Header) {
	for name, values := range header {
		if strings.HasPrefix(name, "X-Ms-Meta-") {
			delete(header, name)
			header[strings.ToLower(name)] = values
		}
	}
}

type metadataWriter struct{ http.ResponseWriter }

func (w metadataWriter) WriteHeader(status int) {
	lowerMetadata(w.Header())
	w.ResponseWriter.WriteHeader(status)
}
