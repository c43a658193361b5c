package adls

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// SharedKey is the Authorization header that a request has if it is signed with the key of an account. Blob storage has the same.
func SharedKey(r *http.Request, account string, key []byte) string {
	length := ""
	if r.ContentLength > 0 {
		length = strconv.FormatInt(r.ContentLength, 10)
	}
	h := r.Header.Get
	lines := []string{
		r.Method, h("Content-Encoding"), h("Content-Language"), length, h("Content-MD5"), h("Content-Type"), "", // x-ms-date has the date.
		h("If-Modified-Since"), h("If-Match"), h("If-None-Match"), h("If-Unmodified-Since"), h("Range"),
	}
	lines = append(lines, canonical(r.Header, "x-ms-")...)
	lines = append(lines, "/"+account+r.URL.EscapedPath())
	lines = append(lines, canonical(r.URL.Query(), "")...)
	signature := hmac.New(sha256.New, key)
	signature.Write([]byte(strings.Join(lines, "\n")))
	return fmt.Sprintf("SharedKey %s:%s", account, base64.StdEncoding.EncodeToString(signature.Sum(nil)))
}

// canonical lists the headers or parameters with a prefix, in the order of their names in lower case.
func canonical(all map[string][]string, prefix string) (lines []string) {
	lower := map[string]string{}
	for name, values := range all {
		lower[strings.ToLower(name)] = strings.Join(values, ",")
	}
	for _, name := range slices.Sorted(maps.Keys(lower)) {
		if strings.HasPrefix(name, prefix) {
			lines = append(lines, name+":"+lower[name])
		}
	}
	return lines
}
