package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

const exampleRegistry = "registry.example.org/team"

// checkTimeout is how long a registry may take to say whether it accepts a push.
const checkTimeout = 20 * time.Second

// registries match HOST[:PORT][/PATH]. The library alone accepts paths that Kubernetes cannot pull.
var registries = regexp.MustCompile(`^[^/\s@]+(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)*$`)

// images checks the registry, compiles, pushes, and prints how to install.
func (r release) images(ctx context.Context, registry string) error {
	tags, err := imageTags(registry, r.version)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "Waterwheel %s for %s into %s\n", r.version, strings.Join(r.archs, " and "), registry)
	for _, tag := range tags {
		if err := r.step("checking "+tag.String(), func() error { return checkPush(ctx, tag) }); err != nil {
			return err
		}
	}
	components, err := r.components(ctx)
	if err != nil {
		return err
	}
	built := image.Release{Version: r.version, Bins: map[string]string{}, Licences: r.licences(components)}
	for _, arch := range r.archs {
		bin, done, err := r.compile(ctx, image.Linux(arch))
		if err != nil {
			return err
		}
		defer done()
		built.Bins[arch] = bin
	}
	for i, tag := range tags {
		var replaced bool
		if err := r.step("pushing "+tag.String(), func() (err error) {
			replaced, err = push(ctx, tag, products[i], built)

			return err
		}); err != nil {
			return fmt.Errorf("push %s: %w", tag, err)
		}
		if replaced {
			fmt.Fprintln(r.out, "  warning: this replaced another image. Nodes that pulled it keep it; to upgrade them, push with a new RELEASE")
		}
	}
	fmt.Fprintf(r.out, "\nInstall the hub, with your own trustDomain. For agents in other clusters, see docs/operations/install.md.\n\n  %s\n",
		installCommand(registry, r.version))

	return nil
}

// imageTags names the image of each product.
func imageTags(registry, version string) ([]name.Tag, error) {
	var tags []name.Tag
	for _, p := range products {
		tag, err := tagIn(registry, p[0], version)
		if err != nil {
			return nil, err
		}
		tags = append(tags, tag)
	}

	return tags, nil
}

// tagIn needs an explicit host, so that nothing goes to Docker Hub by mistake.
func tagIn(registry, repository, version string) (name.Tag, error) {
	if registry == "" {
		return name.Tag{}, errors.New("REGISTRY is required, such as REGISTRY=" + exampleRegistry)
	}
	tag, err := name.NewTag(registry+"/"+repository+":"+version, name.StrictValidation)
	if err != nil || !registries.MatchString(registry) {
		return name.Tag{}, fmt.Errorf("REGISTRY %q: must be HOST/PATH in lower case, without https:// or a tag, such as %s or docker.io/NAME", registry, exampleRegistry)
	}

	return tag, nil
}

// checkPush asks the registry whether the user may push.
func checkPush(ctx context.Context, tag name.Tag) (err error) {
	answer := make(chan error, 1)
	go func() { answer <- remote.CheckPushPermission(tag, authn.DefaultKeychain, remote.DefaultTransport) }() // it takes no context
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(checkTimeout):
		err = fmt.Errorf("no answer within %s", checkTimeout)
	case err = <-answer:
	}
	if err == nil {
		return nil
	}
	advice := "Check REGISTRY, your network and your Docker configuration"
	if refusal, ok := errors.AsType[*transport.Error](err); ok {
		advice = "Check REGISTRY; some registries need the repository to be created first"
		if refusal.StatusCode == http.StatusUnauthorized || refusal.StatusCode == http.StatusForbidden {
			advice = "Run `docker login " + tag.RegistryStr() + "` with an account that may push there"
		}
	}

	return fmt.Errorf("cannot push to %s: %w\n%s", tag.Context(), err, advice)
}

// push uploads one image for all architectures, and reports whether the tag named another image before.
func push(ctx context.Context, tag name.Tag, p image.Programs, built image.Release) (replaced bool, err error) {
	index, err := p.Index(built)
	if err != nil {
		return false, err
	}
	digest, err := index.Digest()
	if err != nil {
		return false, err
	}
	options := withLogin(ctx)
	before, err := remote.Head(tag, options...) // fails for a new tag

	return err == nil && before.Digest != digest, remote.WriteIndex(tag, index, options...)
}

func withLogin(ctx context.Context) []remote.Option {
	return []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
}

// installCommand installs the hub from the checkout. It names a tag only if the charts would pull another: Helm keeps a
// named one through upgrades of the chart.
func installCommand(registry, version string) string {
	command := "helm upgrade --install waterwheel-hub charts/waterwheel-hub -n waterwheel --create-namespace \\\n" +
		"    --set trustDomain=example.org --set " + shell.Word("image.repository="+registry+"/waterwheel-hub")
	if version != build.Release {
		command += " --set image.tag=" + version
	}

	return command
}
