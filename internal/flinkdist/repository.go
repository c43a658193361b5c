package flinkdist

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// Repository returns a directory that has the jars where a Maven repository has them, from the cache or by this machine's
// Maven. It does not compare their SHA256.
func Repository(ctx context.Context, jars []connector.Jar) (string, error) {
	cache, err := DefaultCacheDir()
	if err != nil {
		return "", err
	}
	root := filepath.Join(cache, "maven")
	var missing []connector.Jar
	for _, j := range jars {
		if _, err := os.Stat(filepath.Join(root, j.Path())); err != nil {
			missing = append(missing, j)
		}
	}
	if len(missing) == 0 {
		return root, nil
	}
	return root, fillRepository(ctx, root, missing)
}

// copyPOM has Maven copy single jars. Unlike dependencies, they may be several versions of one artifact.
const copyPOM = `<project><modelVersion>4.0.0</modelVersion>
<groupId>dev.waterwheel</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging>
<build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId>
<configuration><artifactItems>%s</artifactItems></configuration>
</plugin></plugins></build></project>`

const copyItem = `<artifactItem><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version><classifier>%s</classifier>
<destFileName>%d.jar</destFileName></artifactItem>`

func fillRepository(ctx context.Context, root string, jars []connector.Jar) error {
	if err := os.MkdirAll(root, 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(root, ".fetch-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	var items []byte
	for i, j := range jars {
		items = fmt.Appendf(items, copyItem, j.Group, j.Artifact, j.Version, j.Classifier, i)
	}
	pom := filepath.Join(work, "pom.xml")
	if err := os.WriteFile(pom, fmt.Appendf(nil, copyPOM, items), 0o644); err != nil {
		return err
	}
	cmd := command(ctx, "mvn", "-q", "-B", "-f", pom, strings.TrimSuffix(mavenPlugin, "-dependencies"), "-DoutputDirectory="+work)
	if out, err := cmd.CombinedOutput(); err != nil {
		first, _, _ := strings.Cut(string(out), "\n")
		return fmt.Errorf("mvn: %w: %s", failure(ctx, err), first)
	}
	for i, j := range jars {
		target := filepath.Join(root, j.Path())
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if err := os.Rename(filepath.Join(work, fmt.Sprintf("%d.jar", i)), target); err != nil {
			return err
		}
	}
	return nil
}
