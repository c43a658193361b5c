package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

//go:embed dist
var dist embed.FS

// policy allows the pages nothing but their own files and the hub's API. Without a policy of trusted types, no script can turn a
// text into markup.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; " +
	"form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

// contentTypes are fixed here, because those of package mime depend on the machine.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".svg": "image/svg+xml", ".txt": "text/plain; charset=utf-8",
}

type file struct {
	plain, packed []byte
	tag           string
}

// files are read and compressed at their first use.
var files = sync.OnceValue(func() map[string]func() file {
	all := map[string]func() file{}
	entries, _ := fs.ReadDir(dist, "dist") // embedded files cannot fail
	for _, e := range entries {
		all[e.Name()] = sync.OnceValue(func() file {
			plain, _ := dist.ReadFile("dist/" + e.Name())
			var packed bytes.Buffer
			w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression)
			_, _ = w.Write(plain)
			_ = w.Close()

			return file{plain, packed.Bytes(), fmt.Sprintf("%.8x", sha256.Sum256(plain))}
		})
	}

	return all
})

func servePage(w http.ResponseWriter, r *http.Request) { serveFile(w, r, "index.html") }

// serveNotFoundPage serves the console, which says that it has no such page and offers its menu.
func serveNotFoundPage(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", contentTypes[".html"])
	w.WriteHeader(http.StatusNotFound)
	_, _ = w.Write(files()["index.html"]().plain)
}

func serveAsset(w http.ResponseWriter, r *http.Request) { serveFile(w, r, r.PathValue("name")) }

func serveFile(w http.ResponseWriter, r *http.Request, name string) {
	load, ok := files()[name]
	if !ok {
		http.NotFound(w, r)

		return
	}
	f, h := load(), w.Header()
	h.Set("Content-Type", contentTypes[path.Ext(name)])
	h.Set("Vary", "Accept-Encoding")
	h.Set("Cache-Control", "no-cache")
	if strings.Contains(name, "-") { // the name has a hash of the content
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	body, tag := f.plain, f.tag
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		body, tag = f.packed, tag+"-gzip"
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("ETag", `"`+tag+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

// strict sets the headers of all that the console answers itself.
func strict(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Frame-Options", "DENY")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		next(w, r)
	}
}
