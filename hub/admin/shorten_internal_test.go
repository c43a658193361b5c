package admin

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
)

func TestErrorsCutLongValuesAndKeepTheirAdvice(t *testing.T) {
	for _, part := range []string{"a", "é ", `"`, "\x00", `\`} {
		value := strings.Repeat(part, 50_000)
		for _, err := range []error{badField("name", value, "choose another"), fmt.Errorf("%w: name %s: choose another", ErrDenied, value)} {
			got := refusalToProto(new(service).wireError(err))
			if text := got.GetMessage(); proto.Size(got) > 4096 || !utf8.ValidString(text) || !strings.HasSuffix(text, "choose another") {
				t.Errorf("many %q: %d bytes: %.300s", part, proto.Size(got), text)
			}
		}
	}
	if faults := strings.Repeat(`spec.cpu: "x": must be a number; `, 100); shortenValues(faults) != faults {
		t.Error("a list of short faults was cut")
	}
}
