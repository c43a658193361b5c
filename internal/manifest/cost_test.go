package manifest_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const costHeader = "apiVersion: v\nkind: Job\n"

func readLimited(text string) (allocated uint64, err error) {
	form := manifest.Form[*flinkv1.Job]{APIVersion: "v", Kind: "Job", MaxValues: 5000, New: func() *flinkv1.Job { return new(flinkv1.Job) }}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err = form.Read("job.yaml", []byte(costHeader+text))
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc, err
}

func TestALongKeyAboveManyValuesIsAFaultWithItsPlace(t *testing.T) {
	_, err := readLimited("spec: {" + strings.Repeat("k", 58_000) + ": [" + strings.Repeat("1,", 29_000) + "1]}")
	if err == nil || !strings.Contains(err.Error(), "job.yaml:3:58008: the keys that lead to this value have") {
		t.Errorf("got %.200v", err)
	}
}

func TestWhatPeopleWriteIsWithinTheLimits(t *testing.T) {
	var text strings.Builder
	text.WriteString("spec:\n  flinkConfiguration:\n")
	for i := range 1000 {
		fmt.Fprintf(&text, "    %s.%d: x # a comment\n", strings.Repeat("k", 100), i)
	}
	fmt.Fprintf(&text, "  podTemplate:\n    metadata: {annotations: {%s/%s: x}}\n    spec:\n      containers:\n", strings.Repeat("p", 253), strings.Repeat("n", 63))
	for i := range 300 {
		fmt.Fprintf(&text, "      - name: c%d\n        args: [a, {b: [c]}]\n", i)
	}
	if _, err := readLimited(text.String()); err != nil {
		t.Errorf("%.300v", err)
	}
}

// Each shape is some levels of keys above many values, in any style.
func TestNoShapeTakesMemoryOutOfProportion(t *testing.T) {
	const size, limit = 32 << 10, 48 << 20
	rapid.Check(t, func(t *rapid.T) {
		var text strings.Builder
		text.WriteString("spec:\n podTemplate:\n")
		indent, closing := "  ", ""
		key := strings.Repeat("k", rapid.SampledFrom([]int{1, 60, 900, size / 4}).Draw(t, "key"))
		styles := []string{"%s%s:\n", "%s- %s:\n", "%s? %s\n%[1]s:\n", "%s&a %s:\n", "%s!!str %s:\n", "%s%q:\n", "%s%s: # c\n", "%s{%s:\n", "%s[%s:\n"}
		for range rapid.IntRange(1, 60).Draw(t, "levels") {
			style := rapid.SampledFrom(styles).Draw(t, "style")
			if closing != "" {
				style = styles[len(styles)-2]
			}
			if text.Len() > size/2 {
				break
			}
			fmt.Fprintf(&text, style, indent, key)
			indent += "   "
			closing = map[byte]string{'{': "}", '[': "]"}[style[2]] + closing
		}
		item := rapid.SampledFrom([]string{"1,", "{},", "[],", "{a: 1},", "a: ,", `"",`}).Draw(t, "item")
		fmt.Fprintf(&text, "%s[%s]%s\n", indent, strings.Repeat(item, rapid.IntRange(1, size/2/len(item)).Draw(t, "items")), closing)
		if allocated, err := readLimited(text.String()); allocated > limit {
			t.Fatalf("%d bytes took %d MiB: %.200v", text.Len(), allocated>>20, err)
		}
	})
}
