//go:build long && linux

package logins

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/example"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

const (
	repository = "../../.."
	envFetched = "WATERWHEEL_LOGINS_FETCHED" // Only the process in the namespace has it.
)

var flinkVersion = flag.String("flink", "2.3.0", "the version of Flink")

// fetched has the paths of all that needs a network to get.
var fetched struct {
	Flink     flinkdist.Dist
	Plugins   []string
	Job, Helm string
}

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	if paths, isInside := os.LookupEnv(envFetched); isInside {
		if err = errors.Join(json.Unmarshal([]byte(paths), &fetched), setUpLoopback()); err == nil {
			os.Exit(m.Run())
		}
	} else {
		err = runInNamespace(context.Background())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// runInNamespace runs this program again, without a network.
func runInNamespace(ctx context.Context) error {
	if err := fetch(ctx); err != nil {
		return err
	}
	paths, err := json.Marshal(fetched)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), envFetched+"="+string(paths))
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = asUser(0)
	cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWNET
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("run the tests in a network namespace: %w", err)
	}
	return nil
}

// asUser lets a process see itself as another user. That needs no privileges.
func asUser(id int) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getgid(), Size: 1}},
		Pdeathsig:   syscall.SIGKILL,
	}
}

func fetch(ctx context.Context) (err error) {
	if fetched.Flink, err = flinkdist.Fetch(ctx, flinkdist.Options{Version: *flinkVersion}); err != nil {
		return err
	}
	if fetched.Plugins, err = fetchPlugins(ctx, fetched.Flink.Version); err != nil {
		return err
	}
	if fetched.Job, err = example.Build(ctx, example.Options{FlinkLib: fetched.Flink.Lib}); err != nil {
		return err
	}
	if fetched.Helm, err = source.Tool(ctx, repository, "helm", "helm"); err != nil {
		return err
	}
	_, err = minio.Binary(ctx)
	return err
}

func fetchPlugins(ctx context.Context, version string) (paths []string, _ error) {
	for _, scheme := range []string{"s3", "gs", "abfss"} {
		jar, isPinned := plugins.Jar(plugins.For(scheme), version)
		if !isPinned {
			return nil, fmt.Errorf("no plugin for %s is pinned for Flink %s", scheme, version)
		}
		root, err := flinkdist.Repository(ctx, []connector.Jar{jar})
		if err != nil {
			return nil, err
		}
		paths = append(paths, filepath.Join(root, jar.Path()))
	}
	return paths, nil
}

// setUpLoopback gives the addresses of the clouds' metadata to loopback. It refuses a network with any other interface.
func setUpLoopback() error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	if len(interfaces) != 1 || interfaces[0].Flags != net.FlagLoopback {
		return fmt.Errorf("these tests need a new network namespace with only loopback, and this one has %v", interfaces)
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	up, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	up.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, up); err != nil {
		return fmt.Errorf("bring loopback up: %w", err)
	}
	for i, address := range []string{cloudpages.MetadataAddress, cloudpages.PodIdentityAddress} {
		alias, err := unix.NewIfreq(fmt.Sprint("lo:", i))
		if err != nil {
			return err
		}
		if err := errors.Join(alias.SetInet4Addr(netip.MustParseAddr(address).AsSlice()), unix.IoctlIfreq(socket, unix.SIOCSIFADDR, alias)); err != nil {
			return fmt.Errorf("give %s to loopback: %w", address, err)
		}
	}
	return nil
}
