package secret

import (
	"crypto/sha256"
	"encoding/binary"
	"net/url"
	"slices"
	"strings"
)

// Sizes of values that get a Print, in bytes. Secrets.java has the same.
const (
	minSecret = 4
	headSize  = 8 // a shorter value is masked only as a word of its own
	maxSecret = 4096
)

// maxPrints bounds a Known.
const maxPrints = 2048

// Print lets its holder find a secret in a text without having the secret. Each sum is the first 8 bytes of a salted SHA-256.
type Print struct {
	Size int   `json:"size"`
	Head int64 `json:"head"` // of the first 8 bytes
	Sum  int64 `json:"sum"`
}

func sum(salt, text string) int64 {
	var buffer [64]byte
	digest := sha256.Sum256(append(append(buffer[:0], salt...), text...))
	return int64(binary.BigEndian.Uint64(digest[:])) // as Java's long
}

// PrintsOf are those of a value as it stands in one line, and in a URL.
func PrintsOf(salt, value string) []Print {
	var all []Print
	for _, form := range []string{strings.Join(strings.Fields(value), " "), url.QueryEscape(value)} {
		if form = form[:min(len(form), maxSecret)]; len(form) >= minSecret {
			all = append(all, Print{len(form), sum(salt, form[:min(len(form), headSize)]), sum(salt, form)})
		}
	}
	return slices.Compact(all)
}

// Known are the secrets of one job. A value does not change.
type Known struct {
	Salt   string
	prints []Print // oldest first
}

// With also knows further secrets. The oldest are forgotten if there are too many.
func (k Known) With(prints ...Print) Known {
	k.prints = slices.Clip(k.prints)
	for _, p := range prints[:min(len(prints), maxPrints)] {
		if p.Size >= minSecret && p.Size <= maxSecret && !slices.Contains(k.prints, p) {
			k.prints = append(k.prints, p)
		}
	}
	k.prints = k.prints[max(0, len(k.prints)-maxPrints):]
	return k
}

// Prints are those that are known, oldest first.
func (k Known) Prints() []Print { return slices.Clone(k.prints) }

// Mask replaces the known secrets in a text, and the beginning of one at which the text was shortened.
func (k Known) Mask(text string) string {
	c := cover{text: text}
	for size := minSecret; size <= headSize; size++ {
		heads := map[int64][]Print{}
		for _, p := range k.prints {
			if min(p.Size, headSize) == size {
				heads[p.Head] = append(heads[p.Head], p)
			}
		}
		for at := 0; len(heads) > 0 && at+size <= len(text); at++ {
			for _, p := range heads[sum(k.Salt, text[at:at+size])] {
				if end := k.end(p, text, at); end > at {
					c.add(at, end)
				}
			}
		}
	}
	return c.String()
}

// end is where a secret ends whose head stands at a place of a text; 0: it is not that secret.
func (k Known) end(p Print, text string, at int) int {
	end := at + p.Size
	switch shortened := strings.Index(text[at:min(len(text), end+len(cut))], cut); {
	case p.Size < headSize && inWord(text, at, end):
		return 0
	case end <= len(text) && sum(k.Salt, text[at:end]) == p.Sum:
		return end
	case shortened >= headSize:
		return at + shortened
	}
	return 0
}

// inWord reports whether a range is only a part of a word or of a dotted name, as flink is in org.apache.flink.util.
func inWord(text string, from, to int) bool {
	letter := func(i int) bool { return i >= 0 && i < len(text) && text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z' }
	dot := func(i int) bool { return i >= 0 && i < len(text) && text[i] == '.' }
	return letter(from-1) || letter(to) || dot(from-1) && letter(from-2) || dot(to) && letter(to+1)
}
