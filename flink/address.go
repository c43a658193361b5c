package flink

import (
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// Address is the location of a snapshot or a directory in a state storage. All spellings that Flink reads as one path give
// equal addresses, so compare them with == and Below, and never as text. The zero Address is none.
//
// The launcher has the same type. Both follow testdata/addresses.json.
type Address struct {
	scheme    string // in lower case
	authority string // the bucket or the server, if there is one
	path      string // empty for the top of the storage; otherwise it begins with a slash and does not end with one
}

var (
	schemeForm     = regexp.MustCompile(`^[a-z][a-z0-9+.-]*$`)
	checkpointName = regexp.MustCompile(`^chk-([0-9]{1,18})$`)
)

// ParseAddress reads a URI or an absolute path as Flink does: a percent sign is an ordinary character, and a backslash is a
// slash. The file _metadata stands for its snapshot.
func ParseAddress(text string) (Address, error) {
	scheme, authority, rest := splitAddress(text)
	switch {
	case !schemeForm.MatchString(scheme), rest != "" && rest[0] != '/':
		return Address{}, fmt.Errorf("%q must be an absolute path, or a URI such as s3://bucket/prefix", text)
	case climbsAboveTop(rest):
		return Address{}, fmt.Errorf("%q leads out of its storage: write it without \"..\"", text)
	}
	return cleanAddress(scheme, authority, rest), nil
}

// AddressOf is ParseAddress, with the zero Address for a text that is none.
func AddressOf(text string) Address {
	a, _ := ParseAddress(text)
	return a
}

// SamePath reports whether two texts are spellings of one Address. A text that is no address, such as the empty one, is only the
// same as itself.
func SamePath(a, b string) bool {
	if a == b {
		return true
	}
	address := AddressOf(a)
	return !address.IsZero() && address == AddressOf(b)
}

// splitAddress gives no scheme for a relative path.
func splitAddress(text string) (scheme, authority, rest string) {
	scheme, rest, hasScheme := strings.Cut(text, ":")
	switch {
	case strings.HasPrefix(text, "/"):
		scheme, rest = "file", text
	case !hasScheme || strings.Contains(scheme, "/"):
		return "", "", text
	case strings.HasPrefix(rest, "//"):
		authority, _, _ = strings.Cut(rest[2:], "/")
		rest = rest[2+len(authority):]
	}
	return strings.ToLower(scheme), authority, strings.ReplaceAll(rest, `\`, "/")
}

func climbsAboveTop(p string) bool {
	return strings.HasPrefix(path.Clean("./"+p)+"/", "../")
}

func cleanAddress(scheme, authority, p string) Address {
	p = strings.TrimSuffix(path.Clean("/"+p), "/_metadata")
	return Address{scheme: scheme, authority: authority, path: strings.TrimSuffix(p, "/")}
}

// IsZero reports whether a is none.
func (a Address) IsZero() bool { return a == Address{} }

// String is the spelling of Flink's answers, such as file:/a/b or s3://bucket/a. It is empty for the zero Address.
func (a Address) String() string {
	switch {
	case a.IsZero():
		return ""
	case a.authority == "":
		return a.scheme + ":" + a.path
	}
	return a.scheme + "://" + a.authority + a.path
}

// Name is the last element of the path.
func (a Address) Name() string { return a.path[strings.LastIndexByte(a.path, '/')+1:] }

// Dir is the directory that a lies in. It is zero for the top of a storage.
func (a Address) Dir() Address {
	if a.path == "" {
		return Address{}
	}
	a.path = a.path[:strings.LastIndexByte(a.path, '/')]
	return a
}

// Join is the address of a relative path in the directory a. It is zero if a is.
func (a Address) Join(relative string) Address {
	if a.IsZero() {
		return a
	}
	return AddressOf(a.String() + "/" + strings.TrimLeft(relative, "/"))
}

// Below returns the path from dir to a, if a lies strictly inside of dir. Nothing lies below the zero Address.
func (a Address) Below(dir Address) (rest string, ok bool) {
	if a.scheme != dir.scheme || a.authority != dir.authority {
		return "", false
	}
	if rest, ok = strings.CutPrefix(a.path, dir.path+"/"); !ok {
		return "", false
	}
	return rest, true
}

// JobDirectory is the directory ROOT/TENANT/UID of the job with this uid, if a is that directory or lies in it. Otherwise it is zero.
func (a Address) JobDirectory(uid string) Address {
	for a.path != "" && a.Name() != uid {
		a = a.Dir()
	}
	if a.path == "" {
		return Address{}
	}
	return a
}

// CheckpointID reads N from an address …/chk-N. ok is false for any other address.
func (a Address) CheckpointID() (n int64, ok bool) {
	m := checkpointName.FindStringSubmatch(a.Name())
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(m[1], 10, 64)
	return n, err == nil
}

// IsCheckpointOf reports whether the Flink job of a run wrote a as a checkpoint.
func (a Address) IsCheckpointOf(run Run) bool {
	_, ok := a.CheckpointID()
	return ok && a.Dir().Name() == run.JobID()
}

// LocalPath is the path in this machine's file system, if a lies there.
func (a Address) LocalPath() (p string, ok bool) {
	if a.scheme != "file" || a.authority != "" {
		return "", false
	}
	return path.Clean("/" + a.path), true
}
