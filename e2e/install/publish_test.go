//go:build long

package install

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"github.com/waterwheel-io/waterwheel/internal/source"
)

const (
	publish     = "release publish -registry $REGISTRY -version $VERSION -from dist -key cosign.key"
	moveChannel = "release channel -registry $REGISTRY -version $VERSION -public-key cosign.pub -channel "
	verify      = "cosign verify --insecure-ignore-tlog --key "
	verifySums  = "cosign verify-blob --insecure-ignore-tlog --bundle dist/SHA256SUMS.sigstore.json dist/SHA256SUMS --key "
)

func TestAPublishedRelease(t *testing.T) {
	v := newVendor(t)
	v.refused(t, moveChannel+"early", "run make publish first")
	v.refused(t, "COSIGN_PASSWORD=wrong "+publish, "nothing was pushed")
	v.shell(t, publish+"\n"+moveChannel+"early")

	t.Run("is verified only by the vendor's key", func(t *testing.T) {
		for _, name := range []string{"waterwheel-hub", "waterwheel-agent", "charts/waterwheel-hub", "charts/waterwheel-agent", "charts/waterwheel-controller"} {
			v.shell(t, verify+"cosign.pub $REGISTRY/"+name+":$VERSION")
			v.refused(t, verify+"other.pub $REGISTRY/"+name+":$VERSION", "failed to verify signature")
		}
		v.shell(t, verifySums+"cosign.pub")
		v.refused(t, verifySums+"other.pub", "failed to verify signature")
	})
	t.Run("can be published again", func(t *testing.T) { v.shell(t, publish) })
	t.Run("has charts that run its images", func(t *testing.T) {
		for chart, values := range map[string]string{"hub": "trustDomain=example.org", "controller": "tokenSecret=token"} {
			v.checkImages(t, v.shell(t, "helm template ww oci://$REGISTRY/charts/waterwheel-"+chart+" --version $VERSION --plain-http --set "+values))
		}
	})
	t.Run("has no channel with an unverified chart", func(t *testing.T) {
		v.shell(t, "helm package charts/waterwheel-agent --version 99.0.0\nhelm push waterwheel-agent-99.0.0.tgz oci://$REGISTRY/charts --plain-http")
		v.refused(t, moveChannel+"early -version 99.0.0", "no signatures found")
		v.refused(t, moveChannel+"stable -public-key other.pub", "was not moved")
		v.shell(t, verify+"cosign.pub $REGISTRY/charts/waterwheel-agent:early")
	})
}

// vendor has a release in dist, a registry, and the key pairs cosign and other.
type vendor struct {
	user

	registry string
}

func newVendor(t *testing.T) vendor {
	t.Helper()
	dist, version := findRelease(t)
	root, err := source.Root(t.Context())
	check(t, err)
	cosign, err := source.LongTool(t.Context(), "cosign")
	check(t, err)
	helm, err := source.Tool(t.Context(), root, "helm", "helm")
	check(t, err)
	home, bin := t.TempDir(), t.TempDir()
	check(t, os.Symlink(cosign, filepath.Join(bin, "cosign")))
	check(t, os.Symlink(helm, filepath.Join(bin, "helm")))
	goCommand(t, "build", "-o", bin, "./internal/tools/release")

	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	// Go's programs use a proxy for each host but loopback.
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("a program asked for %s, but must need only the registry", r.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(outside.Close)
	address := server.Listener.Addr().String() + "/team"
	v := vendor{registry: address, home: home, env: []string{
		"HOME=" + home, "PATH=" + bin + ":" + filepath.Join(home, "bin") + ":/usr/bin:/bin", "HTTPS_PROXY=" + outside.URL, "HTTP_PROXY=" + outside.URL,
		"REGISTRY=" + address, "VERSION=" + version, "DIST=" + dist, "COSIGN_PASSWORD=secret",
	}}
	v.shell(t, `cp -RL "$DIST" dist
		tar -xzf dist/*-linux-`+runtime.GOARCH+`.tar.gz --strip-components 1
		cosign generate-key-pair
		cosign generate-key-pair --output-key-prefix other`)

	return v
}

// goCommand runs in the checkout, and returns the output.
func goCommand(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Stderr = "../..", t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}

	return strings.TrimSpace(string(out))
}

func (v vendor) refused(t *testing.T, command, reason string) {
	t.Helper()
	if !strings.Contains(v.shell(t, "! "+command+" 2>&1"), reason) {
		t.Errorf("%s failed without %q", command, reason)
	}
}

// checkImages fails unless each image of a rendered chart is signed, and named by a digest that the package lists.
func (v vendor) checkImages(t *testing.T, rendered string) {
	t.Helper()
	images := regexp.MustCompile(`(?m)^ +image: "(.*)"$`).FindAllStringSubmatch(rendered, -1)
	if len(images) == 0 {
		t.Error("the chart has no image")
	}
	for _, m := range images {
		repository, digest, isPinned := strings.Cut(m[1], "@")
		if !isPinned || !strings.HasPrefix(repository, "127.0.0.1:") {
			t.Fatalf("%s is no digest in the vendor's registry", m[1])
		}
		v.shell(t, "grep "+filepath.Base(repository)+":$VERSION@"+digest+" dist/mirror-images.txt\n"+verify+"cosign.pub "+m[1])
	}
}
