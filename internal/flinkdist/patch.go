package flinkdist

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const flinkGroup = "org.apache.flink"

// The modules of Flink that the agent's jars link to. A repository may lack the further ones of a young release.
var (
	coreModules    = []string{"runtime", "core", "core-api", "clients", "streaming-java", "rpc-core", "rpc-akka-loader"}
	furtherModules = []string{
		"runtime-web", "kubernetes", "statebackend-rocksdb", "connector-files", "table-api-java-uber", "table-runtime", "table-planner-loader",
	}
)

// NewestPatch asks this machine's Maven for the newest patch release of a version, such as 2.3.1 for 2.3.
func NewestPatch(ctx context.Context, opts Options) (string, error) {
	f, err := newFetcher(opts, releases)
	if err != nil {
		return "", err
	}
	work, err := os.MkdirTemp("", "waterwheel-patch-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	const module = "flink-core-api" // it is small, and needs little else
	pinned := f.release.version
	patches := fmt.Sprintf("[%s,%s.999]", pinned, withoutPatch(pinned))
	if err := f.mvn(ctx, work, []jar{{group: flinkGroup, artifact: module, version: patches}}, work); err != nil {
		return "", fmt.Errorf("find the newest patch after flink %s: %w", pinned, err)
	}
	found, err := fs.Glob(os.DirFS(work), module+"-*.jar")
	if err != nil || len(found) != 1 {
		return "", errors.Join(err, fmt.Errorf("mvn brought %d jars of %s for %s, want 1", len(found), module, patches))
	}
	return strings.TrimSuffix(strings.TrimPrefix(found[0], module+"-"), ".jar"), nil
}

// Patched returns the home of a patch release that need not be pinned, for tests. It is the pinned distribution with that
// release's modules from Maven. Its jars keep their names, so FLINK_HOME can put it in the place of the pinned one.
func Patched(ctx context.Context, opts Options) (string, error) {
	patch := opts.Version
	opts.Version, opts.Getenv = withoutPatch(patch), func(string) string { return "" }
	pinned, err := Fetch(ctx, opts)
	if err != nil || pinned.Version == patch {
		return pinned.Home, err
	}
	f, err := newFetcher(opts, releases)
	if err != nil {
		return "", err
	}
	home := pinned.Home + "-with-" + patch
	unlock, err := lock(ctx, home+".lock", func() { f.Progress("waiting for another process that fetches Flink " + patch) })
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, ok := open(home, pinned.Version); ok {
		return home, nil
	}
	if err := f.fillPatched(ctx, pinned, patch, home); err != nil {
		return "", fmt.Errorf("fetch flink %s: %w", patch, err)
	}
	return home, nil
}

func (f *fetcher) fillPatched(ctx context.Context, pinned Dist, patch, home string) error {
	work, err := os.MkdirTemp(f.root, ".patch-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	var forDist []string
	ownJars := map[string]string{}
	for _, name := range slices.Concat(coreModules, furtherModules) {
		module := jar{group: flinkGroup, artifact: "flink-" + name, version: patch}
		file, inLib := filepath.Join(work, module.file()), module.artifact+"-"+pinned.Version+".jar"
		_, notInLib := os.Stat(filepath.Join(pinned.Lib, inLib))
		switch err := f.copyModule(ctx, module, work); {
		case errors.Is(err, errNoModule) && slices.Contains(furtherModules, name):
			f.Progress(fmt.Sprintf("Maven has no %s, so that of %s stays", module.file(), pinned.Version))
		case err != nil:
			return err
		case notInLib != nil:
			forDist = append(forDist, file)
		default:
			ownJars[inLib] = file
		}
	}
	if err := Overlay(pinned, filepath.Join(work, "home"), forDist); err != nil {
		return err
	}
	for name, file := range ownJars {
		if err := os.Rename(file, filepath.Join(work, "home", "lib", name)); err != nil {
			return err
		}
	}
	return os.Rename(filepath.Join(work, "home"), home)
}

var errNoModule = errors.New("the Maven repository does not have it")

func (f *fetcher) copyModule(ctx context.Context, j jar, dir string) error {
	f.Progress("downloading " + j.file() + " with mvn")
	out, err := command(ctx, "mvn", "-q", "-B", strings.TrimSuffix(mavenPlugin, "-dependencies"),
		"-Dartifact="+j.group+":"+j.artifact+":"+j.version, "-DoutputDirectory="+dir).CombinedOutput()
	switch said := string(out); {
	case err == nil:
		return nil
	case strings.Contains(said, "Could not find artifact"), strings.Contains(said, "was not found in"):
		return fmt.Errorf("%s: %w", j.file(), errNoModule)
	default:
		return fmt.Errorf("mvn: %w: %s", failure(ctx, err), lastWords(said))
	}
}

// Overlay makes a home that is like a distribution, except that the files of some jars replace those in its flink-dist.
func Overlay(d Dist, home string, jars []string) error {
	lib, dist := filepath.Join(home, "lib"), "flink-dist-"+d.Version+".jar"
	if err := os.CopyFS(lib, os.DirFS(d.Lib)); err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(lib, dist))
	if err != nil {
		return err
	}
	merged, taken := zip.NewWriter(file), map[string]bool{}
	for _, jar := range jars {
		// The lists of services in flink-dist are merged from all modules.
		err = errors.Join(err, copyEntries(merged, jar, taken, func(name string) bool { return !strings.HasPrefix(name, "META-INF/") }))
	}
	err = errors.Join(err, copyEntries(merged, filepath.Join(d.Lib, dist), taken, func(string) bool { return true }))
	return errors.Join(err, merged.Close(), file.Close())
}

func copyEntries(to *zip.Writer, jar string, taken map[string]bool, isWanted func(name string) bool) error {
	from, err := zip.OpenReader(jar)
	if err != nil {
		return err
	}
	defer from.Close()
	for _, entry := range from.File {
		if taken[entry.Name] || entry.FileInfo().IsDir() || !isWanted(entry.Name) {
			continue
		}
		taken[entry.Name] = true
		if err := to.Copy(entry); err != nil {
			return fmt.Errorf("copy %s of %s: %w", entry.Name, jar, err)
		}
	}
	return nil
}

func withoutPatch(version string) string {
	parts := strings.Split(version, ".")
	return strings.Join(parts[:min(len(parts), 2)], ".")
}
