package policy

import (
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	addressForm = regexp.MustCompile(`^(?:([A-Za-z][A-Za-z0-9+]*):(?://([^/]*))?)?(/.*)?$`)
	// login has only characters at which no reader ends the host, and variables.
	login    = regexp.MustCompile(`^(?:[\w.~%!&*+=:-]|\$\(\w+\))*@`)
	hostForm = regexp.MustCompile(`^[\w.:@\[\]-]*$`)
)

// sameScheme has the schemes that reach the same files as another one.
var sameScheme = map[string]string{"": "file", "local": "file", "s3a": "s3", "s3p": "s3"}

var defaultPort = map[string]string{"https": ":443", "http": ":80"}

// canonical is the one spelling of an address, without login and query. It is false for an address that could lead elsewhere
// than it seems to: one with .. or with a variable in its host or path.
func canonical(address string) (string, bool) {
	scheme, _, _ := strings.Cut(strings.ToLower(address), ":")
	port, web := defaultPort[scheme]
	if web {
		address, _, _ = strings.Cut(address, "?")
	}
	m := addressForm.FindStringSubmatch(address)
	if m == nil || address == "" {
		return "", false
	}
	scheme, host, file := strings.ToLower(m[1]), m[2], m[3]
	if web {
		host = strings.TrimSuffix(strings.ToLower(login.ReplaceAllString(host, "")), port)
	}
	if same, ok := sameScheme[scheme]; ok {
		scheme = same
	}
	decoded, err := url.PathUnescape(file)
	if err != nil || !hostForm.MatchString(host) || web && (host == "" || strings.Contains(host, "@")) || misleads(decoded) {
		return "", false
	}
	return scheme + "://" + host + strings.TrimSuffix(path.Clean("/"+file), "/"), true
}

// misleads reports whether a server or a file system may read a path as one outside of the directory that it begins with.
func misleads(file string) bool {
	return strings.ContainsAny(file, `\%#?`) || strings.Contains(file, "$(") || strings.ContainsFunc(file, func(r rune) bool { return r < ' ' }) ||
		slices.ContainsFunc(strings.Split(file, "/"), func(part string) bool { return strings.HasPrefix(strings.TrimSpace(part), "..") })
}

func isAddressEntry(entry string) bool {
	_, ok := canonical(entry)
	return ok && strings.Contains(entry, ":/")
}

// below reports whether an address is one of some directories, or lies in one.
func below(address string, directories ...string) bool {
	address, ok := canonical(address)
	return ok && slices.ContainsFunc(directories, func(entry string) bool {
		directory, ok := canonical(entry)
		return ok && within(address, directory, "/")
	})
}

// redirecting matches the options that give an address another meaning: another server for a bucket, or another file system
// for a path without a scheme.
var redirecting = regexp.MustCompile(`(?i)^(?:flink\.hadoop\.)?(?:fs|s3a?|presto|gs)\.(?:.*\.)?(?:endpoint|root\.url|proxy\.host|default-scheme|defaultfs|mounttable\..*)$`)
