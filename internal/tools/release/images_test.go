package main

import (
	"archive/zip"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/source"
	"github.com/waterwheel-io/waterwheel/internal/tools/release/contents"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}

	return v
}

// serveRegistry starts a registry on loopback. If it is private, the user writer may do everything, and reader may pull.
func serveRegistry(t *testing.T, private bool) (host string, stop func()) {
	t.Helper()
	inner := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, password, _ := r.BasicAuth(); {
		case private && password != "secret":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case private && user != "writer" && r.Method != http.MethodGet:
			w.WriteHeader(http.StatusForbidden)
		default:
			inner.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	login(t, "", "")

	return server.Listener.Addr().String(), server.Close
}

// login replaces the user's Docker configuration by one with USER:PASSWORD for the host, or with no account.
func login(t *testing.T, host, account string) {
	t.Helper()
	dir, config := t.TempDir(), "{}"
	if account != "" {
		config = fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, host, base64.StdEncoding.EncodeToString([]byte(account)))
	}
	if err := os.WriteFile(filepath.Join(dir, "config.json"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_CONFIG", dir)
}

// standIn writes, for each program, a text that names it.
func standIn(_ context.Context, bin string, p image.Platform, version string, names ...string) error {
	return os.WriteFile(filepath.Join(bin, p.File(names[0])), fmt.Appendf(nil, "%s %s %s", names[0], version, p), 0o755)
}

func oneLibrary(context.Context, string, map[image.Platform][]string) ([]contents.Component, error) {
	return []contents.Component{{Kind: "npm", Name: "wheel", Version: "1.0.0", Licence: "MIT", Notice: "Copyright Jo", Programs: []string{"waterwheel-hub"}}}, nil
}

// runRelease runs the command with stand-ins, which stay out of the user's cache.
func runRelease(t *testing.T, args ...string) (string, error) {
	t.Helper()
	t.Setenv("GOCACHE", strings.TrimSpace(string(must(exec.Command("go", "env", "GOCACHE").Output())))) // it has Helm
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	var out strings.Builder
	err := release{out: &out, compiler: standIn, lister: oneLibrary}.run(t.Context(), args)

	return out.String(), err
}

// checkPull fails unless the image has the program, in the version of its tag, for both architectures.
func checkPull(t *testing.T, ref, program string) {
	t.Helper()
	if !strings.HasPrefix(ref, "127.0.0.1:") {
		t.Fatalf("%s is not in the test's registry", ref)
	}
	tag := must(name.NewTag(ref))
	for _, arch := range []string{"amd64", "arm64"} {
		img, err := remote.Image(tag, remote.WithAuthFromKeychain(authn.DefaultKeychain), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}))
		if err != nil {
			t.Fatal(err)
		}
		if want := program + " " + tag.TagStr() + " linux/" + arch; !strings.Contains(string(must(io.ReadAll(mutate.Extract(img)))), want) {
			t.Errorf("%s does not contain %s", ref, want)
		}
	}
}

func TestImagesArePushedWithTheDockerLogin(t *testing.T) {
	host, _ := serveRegistry(t, true)
	for _, account := range []string{"", "writer:wrong", "reader:secret"} {
		login(t, host, account)
		out, err := runRelease(t, "images", "-registry", host)
		if err == nil || !strings.Contains(err.Error(), "docker login "+host) || strings.Contains(out, "compiling") {
			t.Errorf("as %q: %v\n%s", account, err, out)
		}
	}
	login(t, host, "writer:secret")
	must(runRelease(t, "images", "-registry", host, "-version", "0.2.0"))
	checkPull(t, host+"/waterwheel-hub:0.2.0", "waterwheel-hub")
	checkPull(t, host+"/waterwheel-agent:0.2.0", "waterwheel-agent")
}

func TestWrongInputFailsBeforeCompiling(t *testing.T) {
	host, stop := serveRegistry(t, false)
	stop()
	for args, want := range map[string]string{
		"": "usage",

		"images -registry=":                        "REGISTRY is required",
		"images " + host:                           "takes only flags",
		"images -version latest":                   `RELEASE "latest"`,
		"package -systems darwin":                  `SYSTEMS "darwin"`,
		"publish -key k":                           "REGISTRY is required",
		"publish -registry " + host:                "KEY is required",
		"publish -key k -registry " + host:         "run make package first",
		"channel -channel beta -registry " + host:  `CHANNEL "beta": must be early or stable`,
		"channel -channel early -registry " + host: "PUBLIC_KEY is required",
		"package -arch x86_64":                     `ARCH "x86_64"`,
		"images -registry " + host:                 "your network",
	} {
		out, err := runRelease(t, strings.Fields(args)...)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(out, "compiling") {
			t.Errorf("%s: %v, want %q\n%s", args, err, want, out)
		}
	}
}

func TestNamesOfRegistries(t *testing.T) {
	for registry, good := range map[string]bool{
		"r.example": true, "r.example:5000/a/b-c": true, "docker.io/jo": true, "localhost:5000": true,
		"jo": false, "jo/team": false, "docker.io": false, "https://r.example": false, "r.example/Team": false,
		"r.example/a:1": false, "r.example//a": false, "r.example/a b": false,
	} {
		if _, err := imageTags(registry, "0.2.0"); (err == nil) != good {
			t.Errorf("%s: %v", registry, err)
		}
	}
}

func TestReplacingAnotherImageWarns(t *testing.T) {
	host, _ := serveRegistry(t, false)
	for i, arch := range []string{"amd64", "amd64", "arm64"} {
		if out := must(runRelease(t, "images", "-registry", host, "-arch", arch)); strings.Contains(out, "warning") != (i == 2) {
			t.Errorf("push %d:\n%s", i+1, out)
		}
	}
}

func TestTheChartsPullWhatWasPushed(t *testing.T) {
	root := must(source.Root(t.Context()))
	helm := must(source.Tool(t.Context(), root, "helm", "helm"))
	render := func(program, args string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", `"$0" template `+args, helm)
		cmd.Dir = root
		out, err := cmd.CombinedOutput()
		images := regexp.MustCompile(`(?m)^ +image: "(.*)"$`).FindAllStringSubmatch(string(out), -1)
		if err != nil || len(images) == 0 {
			t.Fatalf("helm template %s: %v\n%s", args, err, out)
		}
		for _, m := range images {
			checkPull(t, m[1], program)
		}

		return string(out)
	}
	for _, version := range []string{"", "v7.0.0-rc.1"} {
		host, _ := serveRegistry(t, false)
		out := must(runRelease(t, "images", "-registry", host+"/team/", "-version", version, "-arch", ""))
		_, printed, _ := strings.Cut(out, "helm upgrade --install ")
		invited := regexp.MustCompile(`agentImage:\s+repository: (".*")\s+tag: (".*")`).FindStringSubmatch(render("waterwheel-hub", printed))
		if invited == nil {
			t.Fatal("the hub's configuration has no agentImage")
		}
		render("waterwheel-agent", "a charts/waterwheel-agent -n agent -f e2e/charts/testdata/agent/minimal.yaml"+
			" --set-string image.repository="+invited[1]+",image.tag="+invited[2])
	}
}

func TestAPackageHasAnArchiveForEachPlatform(t *testing.T) {
	dist := t.TempDir()
	for _, c := range [][2]string{
		{"arm64", "darwin-arm64.tar.gz linux-arm64.tar.gz"},
		{"", "darwin-amd64.tar.gz darwin-arm64.tar.gz linux-amd64.tar.gz linux-arm64.tar.gz windows-amd64.zip"},
	} {
		must(runRelease(t, "package", "-version", "0.2.0", "-arch", c[0], "-out", dist))
		found := strings.Join(must(fs.Glob(os.DirFS(dist), "waterwheel-0.2.0-*")), " ")
		if strings.ReplaceAll(found, "waterwheel-0.2.0-", "") != c[1] {
			t.Errorf("-arch %q: got %s, want %s", c[0], found, c[1])
		}
	}
	archive := must(zip.OpenReader(filepath.Join(dist, "waterwheel-0.2.0-windows-amd64.zip")))
	defer archive.Close()
	for file, want := range map[string]string{"NOTICES.txt": "Copyright Jo", "bin/waterwheel.exe": "waterwheel 0.2.0 windows/amd64", "charts/waterwheel-agent/Chart.yaml": "appVersion: 0.2.0"} {
		if got, err := fs.ReadFile(archive, "waterwheel-0.2.0-windows-amd64/"+file); !strings.Contains(string(got), want) {
			t.Errorf("%s: %q, %v", file, got, err)
		}
	}
}
