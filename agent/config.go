package agent

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

// NoListener as Config.Listen means no listener at all.
const NoListener = "none"

// Config is the agent's file. Unknown keys are refused.
type Config struct {
	Hub    HubConfig `yaml:"hub"`
	Dir    string    `yaml:"dir"`    // of the agent: identity, records, runs
	Listen string    `yaml:"listen"` // loopback host:port of metrics, health and the agent's own view, or none
	// SPIFFE is the Workload API that gives this agent its SVID. Empty: it joins with a token.
	SPIFFE workload.Config `yaml:"spiffe,omitempty"`
	// Health is where /healthz and /readyz alone are served, also to other hosts: for probes. Empty: nowhere.
	Health ListenerConfig `yaml:"health"`
	// Metrics is where /metrics is served beside Listen, for what collects them. Empty: nowhere.
	Metrics MetricsConfig `yaml:"metrics"`
	Runtime RuntimeConfig `yaml:"runtime"`
	// Tenants are those whose jobs an agent on a host takes; not set: all.
	Tenants []string `yaml:"tenants,omitempty"`
	// StateStorage.Root is where the state of jobs goes that name no root of their own; default: file://<dir>/state.
	StateStorage StorageConfig  `yaml:"stateStorage"`
	Capacity     CapacityConfig `yaml:"capacity"`
	Maven        MavenConfig    `yaml:"maven"`
	Jobs         PolicyConfig   `yaml:"jobs"`
	Inspect      InspectConfig  `yaml:"inspect"`
	Log          LogConfig      `yaml:"log"`
}

// HubConfig says where the hub is and how it is known.
type HubConfig struct {
	Address     string `yaml:"address"` // host:port of its agents' listener
	TrustDomain string `yaml:"trustDomain"`
	CAFile      string `yaml:"caFile"` // its roots in PEM; or
	CAPin       string `yaml:"caPin"`  // sha256:<hex> of its root
	TokenFile   string `yaml:"tokenFile"`
	// SPIFFEID is the hub's, for an agent with a Workload API. It replaces all of the above but Address.
	SPIFFEID string `yaml:"spiffeID,omitempty"`
}

// ListenerConfig is a port.
type ListenerConfig struct {
	Listen string `yaml:"listen"`
}

// MetricsConfig is the port of the metrics: on loopback, unless Public says that whoever can connect may read them.
type MetricsConfig struct {
	Listen string `yaml:"listen"`
	Public bool   `yaml:"public"`
}

// RuntimeConfig is the place where runs live. Kind is "process", this host, or "kubernetes".
type RuntimeConfig struct {
	Kind   string            `yaml:"kind"`
	Flink  map[string]string `yaml:"flink"`  // home of a distribution by version, such as "2.3"
	Java   string            `yaml:"java"`   // the java binary; default: from PATH
	UsrLib string            `yaml:"usrlib"` // what local:///opt/flink/usrlib stands for; default: <dir>/usrlib

	Kubernetes KubernetesConfig `yaml:"kubernetes"`
}

// StorageConfig is where state goes.
type StorageConfig struct {
	Root string `yaml:"root"`
}

// CapacityConfig bounds what runs may declare together.
type CapacityConfig struct {
	Memory string `yaml:"memory"` // a quantity such as 8Gi; empty: no limit
	// LargestProcess is the memory of the largest process that a machine of this place can take; empty: not known. The hub places
	// no job here that needs a larger one.
	LargestProcess string `yaml:"largestProcess"`
}

// MavenConfig is the repository of connectors, and of jars that jobs name by coordinates. On a host its login is in the
// agent's environment, see connector.EnvUsername.
type MavenConfig struct {
	Mirror string `yaml:"mirror"` // empty: Maven Central
	Secret string `yaml:"secret"` // Kubernetes only: in each tenant's namespace, with the keys username and password
}

// LogConfig is how the agent logs.
type LogConfig struct {
	Level  string `yaml:"level"`
	Format string `yaml:"format"`
}

// LoadConfig reads a file, fills in defaults and validates.
func LoadConfig(path string) (Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Config{}, fmt.Errorf("read config: %w", err)
	}
	var c Config
	if err := yaml.NewDecoder(bytes.NewReader(text), yaml.Strict()).Decode(&c); err != nil && !errors.Is(err, io.EOF) {
		// Its own form is a drawing of several lines; people get one.
		return Config{}, fmt.Errorf("%s: %s", path, strings.TrimSpace(yaml.FormatError(err, false, false)))
	}
	c.setDefaults()
	if err := c.Validate(); err != nil {
		return Config{}, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

func (c *Config) setDefaults() {
	if abs, err := filepath.Abs(c.Dir); err == nil && c.Dir != "" {
		c.Dir = abs
	}
	if c.Listen == "" {
		c.Listen = "127.0.0.1:9464"
	}
	if c.Runtime.Kind == "" {
		c.Runtime.Kind = kindProcess
	}
	if c.Runtime.Kind == kindKubernetes {
		c.Runtime.Kubernetes.setDefaults()
		return // nothing of what runs leave is on this host
	}
	if c.Runtime.UsrLib == "" {
		c.Runtime.UsrLib = filepath.Join(c.Dir, "usrlib")
	}
	if c.StateStorage.Root == "" {
		c.StateStorage.Root = "file://" + filepath.Join(c.Dir, "state")
	}
}

// Validate names every fault at once.
func (c Config) Validate() error {
	var errs []error
	need := func(ok bool, field, remedy string) {
		if !ok {
			errs = append(errs, fmt.Errorf("%s: %s", field, remedy))
		}
	}
	need(c.Dir != "", "dir", "is required: the agent's directory")
	_, _, err := net.SplitHostPort(c.Hub.Address)
	need(err == nil, "hub.address", fmt.Sprintf("%q: must be host:port of the hub's port for agents", c.Hub.Address))
	errs = append(errs, c.validateTrust())
	switch c.Runtime.Kind {
	case kindProcess:
		need(len(c.Runtime.Flink) > 0, "runtime.flink", "is required: the directory of at least one Flink distribution, by version")
	case kindKubernetes:
		errs = append(errs, c.Runtime.Kubernetes.validate()...)
	default:
		need(false, "runtime.kind", fmt.Sprintf("%q: must be process or kubernetes", c.Runtime.Kind))
	}
	errs = append(errs, c.validateTenants()...)
	if addr := c.Health.Listen; addr != "" {
		_, _, err := net.SplitHostPort(addr)
		need(err == nil, "health.listen", fmt.Sprintf("%q: must be host:port", addr))
	}
	if addr := c.Metrics.Listen; addr != "" {
		_, _, err := net.SplitHostPort(addr)
		need(err == nil, "metrics.listen", fmt.Sprintf("%q: must be host:port", addr))
		need(c.Metrics.Public || telemetry.Loopback(addr), "metrics.listen",
			fmt.Sprintf("other hosts can reach %q: use 127.0.0.1:PORT, or set metrics.public: true", addr))
	}
	if err := connector.CheckMirror(c.Maven.Mirror); err != nil {
		need(false, "maven.mirror", err.Error())
	}
	if c.Maven.Secret != "" {
		need(c.Maven.Mirror != "", "maven.mirror", "is required with maven.secret: Maven Central needs no login")
		need(c.Runtime.Kind == kindKubernetes, "maven.secret",
			fmt.Sprintf("%q: a host has no Secrets: set %s and %s for the agent", c.Maven.Secret, connector.EnvUsername, connector.EnvPassword))
	}
	if c.Capacity.Memory != "" {
		_, err := flink.ParseMemory(c.Capacity.Memory)
		need(err == nil, "capacity.memory", fmt.Sprintf("%q: must be an amount such as 8Gi", c.Capacity.Memory))
	}
	if c.Capacity.LargestProcess != "" {
		_, err := flink.ParseMemory(c.Capacity.LargestProcess)
		need(err == nil, "capacity.largestProcess", fmt.Sprintf("%q: must be an amount such as 8Gi", c.Capacity.LargestProcess))
	}
	return errors.Join(append(errs, c.Jobs.validate())...)
}
