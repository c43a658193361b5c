package charts_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/hub"
)

func TestBackupsGoToTheirClaim(t *testing.T) {
	objects := chart{"hub", "minimal"}.render(t, "--set", "backup.existingClaim=safe,backup.every=30m,backup.keep=48")
	file := filepath.Join(t.TempDir(), "hub.yaml")
	if err := os.WriteFile(file, []byte(one[*corev1.ConfigMap](t, objects).Data["hub.yaml"]), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, err := hub.LoadConfig(file)
	if err != nil || cfg.Backup.Every != 30*time.Minute || cfg.Backup.Keep != 48 {
		t.Fatalf("%+v, %v", cfg.Backup, err)
	}
	pod := one[*appsv1.StatefulSet](t, objects).Spec.Template.Spec
	mounted := slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == "safe" &&
			hasMount(pod.Containers[0], corev1.VolumeMount{Name: v.Name, MountPath: cfg.Backup.Dir})
	})
	if !mounted {
		t.Errorf("%s is not on the claim: %+v", cfg.Backup.Dir, pod)
	}
}

// An init container would create another hub in the empty volume, and probes would end the pod during the restore.
func TestRestoreModeLeavesTheVolumeAlone(t *testing.T) {
	c := chart{"hub", "minimal"}
	pod := one[*appsv1.StatefulSet](t, c.render(t, "--set", "restoreMode=true")).Spec.Template.Spec
	if h := pod.Containers[0]; len(pod.InitContainers) > 0 || !slices.Equal(h.Args, []string{"idle"}) || h.StartupProbe != nil || h.LivenessProbe != nil || h.ReadinessProbe != nil {
		t.Errorf("%+v", pod)
	}
	out, words, err := helm(t, "install", "ww", c.dir(), "-n", c.namespace(), "--set", "restoreMode=true", "--dry-run=client")
	if _, notes, _ := strings.Cut(out, "\nNOTES:\n"); err != nil || len(indented(notes)) != 3 || !strings.Contains(notes, "waterwheel-hub restore -") {
		t.Errorf("%v %s: the notes are\n%s", err, words, notes)
	}
}

func TestWrongBackupValuesAreRefused(t *testing.T) {
	for values, want := range map[string]string{
		"backup.every=daily": `backup.every: "daily": must be a duration`,
		"backup.every=10s":   "backup.every: 10s: must be at least 1m",
		"backup.keep=0":      "/backup/keep",
		"backup.existingClaim=data-waterwheel-hub-0":  "must be another claim than the hub's own",
		"restoreMode=true,persistence.ephemeral=true": "restoreMode: cannot be combined",
	} {
		if _, said, err := helm(t, "template", "ww", chart{name: "hub"}.dir(), "--set", values); err == nil || !strings.Contains(said, want) {
			t.Errorf("%s: want %s; got %v: %s", values, want, err, said)
		}
	}
}
