//go:build !race

// Under the race detector, sync.Pool drops what it is given, and the hub allocates several times as much as it does for users.

package access

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// path leads from a request to one of its fields.
type path []protoreflect.FieldDescriptor

// pathsBelow reaches each text, list and map that is not in seen.
func pathsBelow(above path, m protoreflect.MessageDescriptor, seen map[protoreflect.FullName]bool) (all []path) {
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		if seen[f.FullName()] || f.Name() == "status" && len(above) > 1 {
			continue
		}
		seen[f.FullName()] = true
		here := append(slices.Clip(above), f)
		if f.IsList() || f.IsMap() || f.Kind() == protoreflect.StringKind {
			all = append(all, here)
		}
		if f.Message() != nil && !f.IsMap() && f.Name() != "status" {
			all = append(all, pathsBelow(here, f.Message(), seen)...)
		}
	}

	return all
}

// fill gives the field at the end of a path so many items, or as a text so many repetitions of a pattern.
func (p path) fill(m protoreflect.Message, n int, pattern string) {
	switch f := p[0]; {
	case len(p) > 1 && f.IsList():
		p[1:].fill(m.Mutable(f).List().AppendMutable().Message(), n, pattern)
	case len(p) > 1:
		p[1:].fill(m.Mutable(f).Message(), n, pattern)
	case f.IsList():
		for list := m.Mutable(f).List(); list.Len() < n; {
			list.Append(list.NewElement())
		}
	case f.IsMap():
		for items := m.Mutable(f).Map(); items.Len() < min(n, 40_000); {
			items.Set(protoreflect.ValueOfString(fmt.Sprintf("%x", items.Len())).MapKey(), items.NewValue())
		}
	default:
		m.Set(f, protoreflect.ValueOfString(strings.Repeat(pattern, n/len(pattern))))
	}
}

// shapes are below and above the limits of most fields, and within that of a request.
var shapes = []struct {
	n       int
	pattern string
}{{9000, "a,"}, {60_000, "(';\n"}, {240_000, "a/b $(c) "}}

// Each field of each request is made as large as it can be. What the hub allocates for the call is more than it holds at any time.
func TestNoShapeOfARequestTakesMuchMemory(t *testing.T) {
	const limit = 96 << 20
	v := newVendor(t, withoutPauses)
	v.customer("acme")
	admin, seen, sent := v.callerOf("acme", "boss", "admin"), map[protoreflect.FullName]bool{}, 0
	for _, m := range methodsByName() {
		v.must(v.root, "apply --tenant acme -f "+v.manifest("acme-job", "cluster: acme-1"))
		for _, p := range pathsBelow(nil, m.Input(), seen) {
			for _, shape := range shapes {
				if sent++; testing.Short() && sent%10 != 0 {
					continue
				}
				req := dynamicpb.NewMessage(m.Input())
				check(t, protojson.Unmarshal([]byte(request(t, m, "acme", "acme-job")), req))
				p.fill(req, shape.n, shape.pattern)
				if allocated, answer := admin.allocationsOf(m, req); allocated > limit || len(answer) > 1<<20 || bytes.Contains(answer, []byte("internal error")) {
					t.Errorf("%s with %d in %s: %d MiB, and an answer of %d bytes: %.200q", m.Name(), shape.n, p[len(p)-1].FullName(), allocated>>20, len(answer), answer)
				}
			}
		}
	}
	if sent < 600 {
		t.Errorf("only %d shapes were made", sent)
	}
}

func (c caller) allocationsOf(m protoreflect.MethodDescriptor, req proto.Message) (allocated uint64, answer []byte) {
	body, err := proto.Marshal(req)
	check(c.t, err)
	contentType := "application/proto"
	if m.IsStreamingServer() {
		body, contentType = append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(body))), body...), "application/connect+proto"
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	answer, err = c.post(c.t.Context(), fmt.Sprintf("%s/%s", m.Parent().Name(), m.Name()), contentType, bytes.NewReader(body))
	check(c.t, err)
	runtime.ReadMemStats(&after)

	return after.TotalAlloc - before.TotalAlloc, answer
}

// methodsByName has ApplyJob before the other methods that take a job.
func methodsByName() []protoreflect.MethodDescriptor {
	return slices.SortedFunc(slices.Values(allMethods()), func(a, b protoreflect.MethodDescriptor) int { return cmp.Compare(a.Name(), b.Name()) })
}
