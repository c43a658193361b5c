package flink

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// FitTest.java reads the same file.
func TestOnlyTheFeaturesOfTheLauncherAreKnown(t *testing.T) {
	text, err := os.ReadFile("testdata/features.txt")
	if want := strings.Fields(string(text)); err != nil || !slices.Equal(launcherFeatures, want) {
		t.Errorf("got %q, want %q: %v", launcherFeatures, want, err)
	}
	if got := FeaturesOffOf([]string{"export", "hunter2", "fence", "export"}).Known(); got != "fence export" {
		t.Errorf("got %q", got)
	}
}
