package agent

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/version"
)

func TestEarlierDefaultImagesStayAllowedOnlyBesideTheDefaults(t *testing.T) {
	const earlier = "flink:2.3-java17"
	images := map[string]string{}
	for _, tested := range version.All() {
		images[tested.Name()] = officialImage(tested.Full)
	}
	if got := ownImages(images); !slices.Contains(got, earlier) || !slices.Contains(got, images["2.3"]) {
		t.Errorf("with the defaults: %q", got)
	}
	delete(images, "1.20")
	if got := ownImages(images); len(got) != len(images) {
		t.Errorf("with the owner's choice: %q", got)
	}
}
