package adls

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// entry is a file or a directory.
type entry struct {
	isDirectory bool
	content     []byte
	appended    map[int][]byte // by position, until a flush
	modified    time.Time
	etag        string
}

const permissions = "rwxr-x---"

// find returns nil if a path does not exist. The root of each file system does.
func (s *Server) find(name string) *entry {
	if path.Dir(name) == "/" {
		return &entry{isDirectory: true, etag: `"root"`, modified: time.Unix(0, 0)}
	}
	return s.paths[name]
}

func (s *Server) touch(e *entry) *entry {
	s.etags++
	e.etag = fmt.Sprintf(`"0x%X"`, s.etags)
	e.modified = time.Now()
	return e
}

// below lists all paths within a directory, in order.
func (s *Server) below(directory string) []string {
	isOutside := func(name string) bool { return !strings.HasPrefix(name, directory+"/") }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.paths)), isOutside)
}

func (s *Server) describe(c *call) *refusal {
	e := s.find(c.path)
	if e == nil {
		return notFound
	}
	c.header.Set("X-Ms-Resource-Type", map[bool]string{true: "directory", false: "file"}[e.isDirectory])
	c.header.Set("X-Ms-Permissions", permissions)
	c.header.Set("ETag", e.etag)
	c.header.Set("Last-Modified", e.modified.UTC().Format(http.TimeFormat))
	c.header.Set("Content-Length", strconv.Itoa(len(e.content)))
	c.answer = e.content
	return nil
}

func (s *Server) list(c *call) *refusal {
	directory := path.Join(c.path, c.parameter("directory"))
	names := []string{directory}
	switch e := s.find(directory); {
	case e == nil:
		return notFound
	case e.isDirectory:
		names = slices.DeleteFunc(s.below(directory), func(name string) bool {
			return c.parameter("recursive") != "true" && path.Dir(name) != directory
		})
	}
	listed := []map[string]string{}
	for _, name := range names {
		e := s.paths[name]
		listed = append(listed, map[string]string{
			"name": strings.TrimPrefix(name, c.path+"/"), "isDirectory": strconv.FormatBool(e.isDirectory), "etag": e.etag,
			"contentLength": strconv.Itoa(len(e.content)), "lastModified": e.modified.UTC().Format(http.TimeFormat), "permissions": permissions,
		})
	}
	c.setJSON(map[string]any{"paths": listed})
	return nil
}

func (s *Server) create(c *call, isDirectory bool) *refusal {
	old := s.find(c.path)
	switch wanted := c.Header.Get("If-Match"); {
	case old != nil && c.Header.Get("If-None-Match") == "*":
		return alreadyExists
	case old != nil && old.isDirectory != isDirectory:
		return conflict
	case wanted != "" && (old == nil || old.etag != wanted):
		return conditionNotMet
	}
	if s.paths == nil {
		s.paths = map[string]*entry{}
	}
	for parent := path.Dir(c.path); path.Dir(parent) != "/" && s.paths[parent] == nil; parent = path.Dir(parent) {
		s.paths[parent] = s.touch(&entry{isDirectory: true})
	}
	s.paths[c.path] = s.touch(&entry{isDirectory: isDirectory, appended: map[int][]byte{}})
	c.status = http.StatusCreated
	return nil
}

// write takes pieces of a file in any order. Readers see them after a flush.
func (s *Server) write(c *call, isFlush bool) *refusal {
	e := s.paths[c.path]
	position, err := strconv.Atoi(c.parameter("position"))
	switch {
	case e == nil || e.isDirectory:
		return notFound
	case err != nil:
		return badPosition
	case !isFlush:
		e.appended[position] = c.sent
		c.status = http.StatusAccepted
		if c.parameter("flush") != "true" {
			return nil
		}
		position += len(c.sent)
	}
	for len(e.content) < position {
		piece := e.appended[len(e.content)]
		if len(piece) == 0 {
			return badPosition
		}
		delete(e.appended, len(e.content))
		e.content = append(e.content, piece...)
	}
	s.touch(e)
	return nil
}

func (s *Server) delete(c *call) *refusal {
	within := s.below(c.path)
	switch {
	case s.paths[c.path] == nil:
		return notFound
	case len(within) > 0 && c.parameter("recursive") != "true":
		return notEmpty
	}
	for _, name := range append(within, c.path) {
		delete(s.paths, name)
	}
	return nil
}

func (s *Server) rename(c *call) *refusal {
	source, err := url.PathUnescape(c.Header.Get("X-Ms-Rename-Source"))
	source = path.Clean(source)
	switch {
	case err != nil || s.paths[source] == nil:
		return &refusal{http.StatusNotFound, "SourcePathNotFound"}
	case s.find(path.Dir(c.path)) == nil:
		return &refusal{http.StatusNotFound, "RenameDestinationParentPathNotFound"}
	case s.find(c.path) != nil && c.Header.Get("If-None-Match") == "*":
		return alreadyExists
	}
	for _, name := range append(s.below(source), source) {
		s.paths[c.path+strings.TrimPrefix(name, source)] = s.paths[name]
		delete(s.paths, name)
	}
	c.status = http.StatusCreated
	return nil
}
