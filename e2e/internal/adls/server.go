package adls

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Server is an account. Its zero value is empty, and admits everyone. Set the hooks before the first request.
type Server struct {
	// Admits judges the Authorization header of each request: compare it with SharedKey, or with "Bearer " and a token.
	Admits func(*http.Request) bool
	// BeforeRead can delay the answer to a read. The path begins with the file system.
	BeforeRead func(path string, offset int64)

	mu    sync.Mutex
	paths map[string]*entry // by "/filesystem/directory/file"
	etags int
}

// refusal is an error as the service names it.
type refusal struct {
	status int
	code   string
}

var (
	notFound        = &refusal{http.StatusNotFound, "PathNotFound"}
	alreadyExists   = &refusal{http.StatusConflict, "PathAlreadyExists"}
	conflict        = &refusal{http.StatusConflict, "PathConflict"}
	notEmpty        = &refusal{http.StatusConflict, "DirectoryNotEmpty"}
	conditionNotMet = &refusal{http.StatusPreconditionFailed, "ConditionNotMet"}
	badPosition     = &refusal{http.StatusBadRequest, "InvalidFlushPosition"}
	unsupported     = &refusal{http.StatusBadRequest, "UnsupportedOperation"}
)

// call is one request, and the status and body of its answer.
type call struct {
	*http.Request

	path   string
	sent   []byte
	header http.Header // of the answer
	status int
	answer []byte
}

func (c *call) parameter(name string) string { return c.URL.Query().Get(name) }

// ServeHTTP serves plain HTTP as well as TLS, which the client insists on for a bearer token.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	sent, err := io.ReadAll(r.Body)
	if err != nil {
		return // The client has gone.
	}
	c := &call{Request: r, path: path.Clean(r.URL.Path), sent: sent, header: w.Header(), status: http.StatusOK}
	if no := s.serve(c); no != nil {
		c.header.Set("X-Ms-Error-Code", no.code)
		c.status = no.status
		c.setJSON(map[string]any{"error": map[string]string{"code": no.code, "message": no.code}})
	} else if r.Method == http.MethodGet && c.parameter("resource") == "" {
		s.read(w, c)
		return
	}
	w.WriteHeader(c.status)
	_, _ = w.Write(c.answer) // The client may have gone.
}

func (s *Server) serve(c *call) *refusal {
	if s.Admits != nil && !s.Admits(c.Request) {
		if strings.HasPrefix(c.Header.Get("Authorization"), "Bearer ") {
			return &refusal{http.StatusUnauthorized, "InvalidAuthenticationInfo"}
		}
		return &refusal{http.StatusForbidden, "AuthenticationFailed"}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	method := cmp.Or(c.Header.Get("X-Http-Method-Override"), c.Method)
	switch resource, action := c.parameter("resource"), c.parameter("action"); {
	case method == http.MethodGet && resource == "filesystem":
		return s.list(c)
	case method == http.MethodGet, method == http.MethodHead:
		return s.describe(c)
	case method == http.MethodDelete:
		return s.delete(c)
	case method == http.MethodPut && c.Header.Get("X-Ms-Rename-Source") != "":
		return s.rename(c)
	case method == http.MethodPut && (resource == "file" || resource == "directory"):
		return s.create(c, resource == "directory")
	case method == http.MethodPatch && (action == "append" || action == "flush"):
		return s.write(c, action == "flush")
	}
	return unsupported
}

// read sends the wanted range of a file. It holds no lock, so a slow read delays no other call.
func (s *Server) read(w http.ResponseWriter, c *call) {
	if s.BeforeRead != nil {
		var offset int64
		_, _ = fmt.Sscanf(c.Header.Get("Range"), "bytes=%d", &offset) // A read without a range begins at 0.
		s.BeforeRead(c.path, offset)
	}
	http.ServeContent(w, c.Request, "", time.Time{}, bytes.NewReader(c.answer))
}

func (c *call) setJSON(value any) {
	c.answer, _ = json.Marshal(value) //nolint:errchkjson // It has only maps, lists and strings.
	c.header.Set("Content-Type", "application/json")
	c.header.Set("Content-Length", strconv.Itoa(len(c.answer)))
}
