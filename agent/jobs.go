package agent

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	released "github.com/waterwheel-io/waterwheel/agent/policy"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// PolicyConfig is what the owner of the cluster says about all jobs.
type PolicyConfig struct {
	released.Lists `yaml:",inline"`

	// FailureTexts is what the hub gets of the texts of failures: TextsMasked, which empty means too, TextsClass or TextsNone.
	FailureTexts string `yaml:"failureTexts"`
	// Window is when rollouts and scaling down may begin, such as "Sat,Sun 02:00-06:00 Europe/Berlin"; empty: always.
	Window string `yaml:"window"`
	// WeeklyCheck, if false, keeps the hub from rehearsing the cluster by itself when it is a failover target.
	WeeklyCheck *bool `yaml:"weeklyCheck,omitempty"`
}

func (c PolicyConfig) validate() error {
	var err error
	if !slices.Contains([]string{"", TextsMasked, TextsClass, TextsNone}, c.FailureTexts) {
		err = fmt.Errorf("jobs.failureTexts: %q: must be %s, %s or %s", c.FailureTexts, TextsMasked, TextsClass, TextsNone)
	}
	if _, wrong := policy.ParseWindow(c.Window); wrong != nil {
		err = errors.Join(err, fmt.Errorf("jobs.window: %w", wrong))
	}
	return errors.Join(c.Validate(), err)
}

func (c PolicyConfig) window() policy.Window {
	w, _ := policy.ParseWindow(c.Window) // validate has refused a wrong one
	return w
}

// launcherFingerprint tells the Java code that one agent puts into runs from that of another.
var launcherFingerprint = sync.OnceValue(func() string { return fmt.Sprintf("%.6x", sha256.Sum256(slices.Concat(launcher.Jar, sql.Jar))) })

// ownerPolicy is all that the owner has decided about jobs.
func (c Config) ownerPolicy() policy.Owner {
	logsMayLeave := !c.Jobs.keepsTexts()
	o := policy.Owner{
		Lists: policy.Lists(c.Jobs.Lists), Root: c.StateStorage.Root, FailureTexts: cmp.Or(c.Jobs.FailureTexts, TextsMasked),
		Logs: c.Inspect.Logs && logsMayLeave, FlinkUI: c.Inspect.FlinkUI && logsMayLeave, Rows: c.Inspect.Rows && logsMayLeave,
		Window: c.Jobs.Window, NoWeeklyCheck: c.Jobs.WeeklyCheck != nil && !*c.Jobs.WeeklyCheck,
	}
	if k := c.Runtime.Kubernetes; c.Runtime.Kind == kindKubernetes {
		o.Kubernetes, o.Allow, o.OwnImages, o.TenantRoots = true, k.Jobs.Allow, ownImages(k.Images), map[string]string{}
		o.ServiceAccounts, o.MaxDisk = map[string][]string{}, k.Disk.Max
		for _, t := range k.Tenants {
			for _, account := range t.ServiceAccounts {
				o.ServiceAccounts[t.Name] = append(o.ServiceAccounts[t.Name], account.Name)
			}
			if root := t.StateStorage.Root; root != "" && root != o.Root {
				o.TenantRoots[t.Name] = root
			}
		}
	}
	return o
}

// governed adds the owner's policy to what is seen of a job.
func (a *Agent) governed(look observer, p place) observer {
	all := a.cfg.ownerPolicy()
	fingerprint := all.Fingerprint()
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		own := all.For(o.Tenant)
		if p.allows != nil { // it knows the owner's pod templates too
			own.Also = func(s flink.Spec) error { return p.allows(o.Tenant, s) }
		}
		seen.Policy = a.heeding(o.UID, own)
		seen.Room.Gives += fingerprint // a job that was refused is tried again when the lists change
		seen.Room.Equipment.Launcher = launcherFingerprint()
		return seen, err
	}
}
