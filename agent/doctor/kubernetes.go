package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Kubernetes is what an agent needs of its cluster. The funcs ask the API server; none of them changes anything.
type Kubernetes struct {
	Namespace string // of the agent
	Own       []Right
	Tenants   []Tenant
	Accounts  []string          // ServiceAccounts that pods of runs need in each tenant's namespace
	Records   Kind              // of the agent's own objects
	Images    map[string]string // by Flink version

	// Server is the server's version, and its clock, zero if it does not tell.
	Server func(context.Context) (version string, clock time.Time, err error)
	// Missing are those of the rights in a namespace that the agent does not have.
	Missing func(ctx context.Context, namespace string, want []Right) ([]Right, error)
	// Served tells that the server knows a resource.
	Served func(ctx context.Context, groupVersion, resource string) (bool, error)
	// Account tells that a ServiceAccount exists.
	Account func(ctx context.Context, namespace, name string) (bool, error)
	// Quotas are what is left of a namespace's quotas.
	Quotas func(ctx context.Context, namespace string) ([]Left, error)
	// Dial; nil: the real network.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// Now; nil: the clock.
	Now func() time.Time
}

// Tenant is a tenant's namespace and what the agent has to do there.
type Tenant struct {
	Namespace string
	Rights    []Right
	Accounts  []string // that its jobs may name
	StateRoot string   // where the state of jobs goes that name no root of their own
	Endpoint  string   // URL or host:port of that storage; "": as StateRoot has it
}

// Kind is a kind of objects.
type Kind struct{ GroupVersion, Resource string }

// Right is one verb on one kind of object, or on one object by name.
type Right struct {
	Verb, Group, Resource, Name string
}

func (r Right) String() string {
	s := r.Verb + " " + r.Resource
	if r.Group != "" {
		s += "." + r.Group
	}
	if r.Name != "" {
		s += "/" + r.Name
	}

	return s
}

// Left is what is left of one resource of a quota.
type Left struct {
	Quota, Resource string
	Left, Hard      string // quantities
	Bytes           int64  // of Left, if it is memory; else 0
	None            bool   // nothing is left
}

// needMemory is the memory of a small run: a JobManager and one TaskManager of 1 GiB.
const needMemory = 2 << 30

// maxSkew is how far clocks of one cluster may be apart before somebody should look.
const maxSkew = 30 * time.Second

// tooMuch are rights that the agent must not have in a tenant's namespace.
var tooMuch = []Right{{Verb: "get", Resource: "secrets"}, {Verb: "list", Resource: "secrets"}, {Verb: "create", Resource: "pods"}, {Verb: "create", Resource: "pods/exec"}}

const chartRemedy = "run helm upgrade of the agent's chart"

// KubernetesChecks look at the API server, the agent's rights, its own kind of objects, the tenants' namespaces, images
// and the state storage.
func KubernetesChecks(k Kubernetes) []Check {
	if k.Dial == nil {
		k.Dial = new(net.Dialer).DialContext
	}
	if k.Now == nil {
		k.Now = time.Now
	}
	checks := []Check{
		{What: "API server", Look: k.server},
		{What: "CRD", Look: k.crd},
		{What: "rights in " + k.Namespace, Look: func(ctx context.Context) []Finding {
			return []Finding{k.rights(ctx, k.Namespace, k.Own)}
		}},
	}
	if len(k.Tenants) == 0 {
		checks = append(checks, told(Finding{Warn, "tenants", "none: jobs cannot run here", "set tenants[] in the chart's values and " + chartRemedy}))
	}
	for _, t := range k.Tenants {
		checks = append(checks,
			Check{What: "rights in " + t.Namespace, Look: func(ctx context.Context) []Finding {
				return []Finding{k.rights(ctx, t.Namespace, t.Rights), k.excess(ctx, t.Namespace)}
			}},
			Check{What: "accounts in " + t.Namespace, Look: func(ctx context.Context) []Finding { return []Finding{k.accounts(ctx, t)} }},
			Check{What: "quota of " + t.Namespace, Look: func(ctx context.Context) []Finding { return []Finding{k.quota(ctx, t.Namespace)} }},
			Check{What: "state of " + t.Namespace, Look: func(ctx context.Context) []Finding { return []Finding{k.storage(ctx, t)} }},
		)
	}

	return append(checks, told(k.images()), told(Finding{
		OK, "jobs", "not checked: only a job shows whether its pods are admitted, get their image, can use the storage and can be reached",
		"run waterwheel cluster check NAME",
	}))
}

// reason is an error without the address that was asked: the line says what that was about.
func reason(err error) string {
	if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err
	}

	return err.Error()
}

// told is a check that needs nobody's answer.
func told(f Finding) Check {
	return Check{What: f.What, Look: func(context.Context) []Finding { return []Finding{f} }}
}

func (k Kubernetes) server(ctx context.Context) []Finding {
	version, at, err := k.Server(ctx)
	if err != nil {
		return []Finding{{
			Fail, "API server", "does not answer: " + reason(err),
			"run this in the agent's pod or with a kubeconfig; check that NetworkPolicies allow the API server's port behind its Service (networkPolicy.apiServerPorts of the chart)",
		}, unknown("cluster clock", "the API server does not answer")}
	}
	found := []Finding{{OK, "API server", "Kubernetes " + version, ""}}
	if at.IsZero() {
		return append(found, unknown("cluster clock", "the API server did not send its time"))
	}
	skew := k.Now().Sub(at)
	if skew.Abs() > maxSkew {
		return append(found, Finding{
			Fail, "cluster clock", fmt.Sprintf("the clocks of this node and the API server differ by %s", skew.Abs().Round(time.Second)),
			"set the nodes' clocks (NTP): leases and certificates depend on them",
		})
	}

	return append(found, Finding{OK, "cluster clock", fmt.Sprintf("at most %s from the API server's", maxSkew), ""})
}

func (k Kubernetes) crd(ctx context.Context) []Finding {
	name := k.Records.Resource + " of " + k.Records.GroupVersion
	there, err := k.Served(ctx, k.Records.GroupVersion, k.Records.Resource)
	switch {
	case err != nil:
		return []Finding{{Fail, "CRD", fmt.Sprintf("cannot check whether %s exist: %s", name, reason(err)), "see the check of the API server"}}
	case !there:
		return []Finding{{
			Fail, "CRD", name + " do not exist: the agent cannot save its records",
			chartRemedy + " with permission to create CustomResourceDefinitions",
		}}
	}

	return []Finding{{OK, "CRD", name + " exist", ""}}
}

func (k Kubernetes) rights(ctx context.Context, namespace string, want []Right) Finding {
	what := "rights in " + namespace
	missing, err := k.Missing(ctx, namespace, want)
	switch {
	case err != nil:
		return Finding{Fail, what, "cannot be read: " + reason(err), "see the check of the API server"}
	case len(missing) == 1 && missing[0].Resource == "pods/resize":
		return Finding{Warn, what, "the agent may not resize pods, so quiet jobs keep all their CPU", "set flink.resizePods=true in the chart"}
	case len(missing) > 0:
		return Finding{
			Fail, what, fmt.Sprintf("the agent may not %s", list(missing)),
			chartRemedy + " with permission to create Roles there; waterwheel-agent rbac explains each right",
		}
	}

	return Finding{OK, what, fmt.Sprintf("all %d that the agent needs", len(want)), ""}
}

// excess warns of rights beyond those of the chart. Nobody needs them: they make the agent worth stealing.
func (k Kubernetes) excess(ctx context.Context, namespace string) Finding {
	what := "limits in " + namespace
	missing, err := k.Missing(ctx, namespace, tooMuch)
	if err != nil {
		return unknown(what, reason(err))
	}
	has := slices.DeleteFunc(slices.Clone(tooMuch), func(r Right) bool { return slices.Contains(missing, r) })
	if len(has) > 0 {
		return Finding{
			Warn, what, fmt.Sprintf("the agent may %s, which it does not need", list(has)),
			"remove the additional Role or ClusterRole from the agent's account",
		}
	}

	return Finding{OK, what, "the agent cannot read Secrets, create pods or run commands in them", ""}
}

func list(rights []Right) string {
	const most = 4
	var words []string
	for _, r := range rights[:min(len(rights), most)] {
		words = append(words, r.String())
	}
	if n := len(rights) - most; n > 0 {
		words = append(words, fmt.Sprintf("%d more", n))
	}

	return strings.Join(words, ", ")
}

func (k Kubernetes) accounts(ctx context.Context, t Tenant) Finding {
	what, all := "accounts in "+t.Namespace, slices.Concat(k.Accounts, t.Accounts)
	var missing []string
	for _, name := range all {
		there, err := k.Account(ctx, t.Namespace, name)
		if err != nil {
			return Finding{Fail, what, fmt.Sprintf("cannot read %s: %s", name, reason(err)), "see the check of the rights there"}
		}
		if !there {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		remedy := "check that the namespace exists and is in tenants[] of the chart's values, then " + chartRemedy
		if slices.Contains(t.Accounts, missing[0]) {
			remedy = "create the account, or set create: true in its entry of tenants[].serviceAccounts and " + chartRemedy
		}

		return Finding{Fail, what, "missing: " + strings.Join(missing, ", "), remedy}
	}

	return Finding{OK, what, strings.Join(all, ", "), ""}
}

func (k Kubernetes) quota(ctx context.Context, namespace string) Finding {
	what := "quota of " + namespace
	left, err := k.Quotas(ctx, namespace)
	if err != nil {
		return Finding{Fail, what, "cannot be read: " + reason(err), "see the check of the rights there"}
	}
	if len(left) == 0 {
		return Finding{OK, what, "none: limited only by the nodes", ""}
	}
	var words, short []string
	for _, l := range left {
		words = append(words, fmt.Sprintf("%s %s of %s", l.Resource, l.Left, l.Hard))
		if l.None || strings.HasSuffix(l.Resource, "memory") && l.Bytes < needMemory {
			short = append(short, l.Resource+" of "+l.Quota)
		}
	}
	f := Finding{OK, what, "left: " + strings.Join(words, ", "), ""}
	if len(short) > 0 {
		f.Level, f.Remedy = Warn, "no room for another small job: raise "+strings.Join(short, ", ")+", or stop a job"
	}

	return f
}

func (k Kubernetes) images() Finding {
	if len(k.Images) == 0 {
		return Finding{Fail, "images", "none configured: only jobs with spec.image can run", "set flink.images in the chart's values"}
	}
	var words, empty []string
	for version, image := range k.Images {
		if strings.TrimSpace(image) == "" || strings.ContainsAny(image, " \t\n") {
			empty = append(empty, version)
		}
		words = append(words, version+" "+image)
	}
	slices.Sort(words)
	slices.Sort(empty)
	if len(empty) > 0 {
		return Finding{Fail, "images", "no usable image for Flink " + strings.Join(empty, ", "), "set it in flink.images of the chart's values"}
	}

	return Finding{OK, "images", strings.Join(words, ", ") + " (not checked: whether nodes can pull them)", ""}
}

// storage looks at a state root by a connection: the agent has no credentials to go further.
func (k Kubernetes) storage(ctx context.Context, t Tenant) Finding {
	what := "state of " + t.Namespace
	if t.StateRoot == "" {
		return Finding{Warn, what, "not configured: only jobs without state, or with spec.stateStorage.root, can run", "set stateStorage.root, for example s3://bucket/prefix"}
	}
	u, err := url.Parse(t.StateRoot)
	if err != nil || u.Scheme == "" {
		return Finding{Fail, what, fmt.Sprintf("%q is not a URI", t.StateRoot), "set stateStorage.root, for example s3://bucket/prefix"}
	}
	if u.Scheme == "file" {
		return Finding{
			Warn, what, t.StateRoot + " is a path inside each pod: without a shared volume there, state is lost with the pod",
			"use an object store, or mount a ReadWriteMany volume in the pod template",
		}
	}
	probe := storageHost(u, t.Endpoint)
	if probe == "" {
		return Finding{OK, what, t.StateRoot + " (not checked: access)", ""}
	}
	conn, err := k.Dial(ctx, "tcp", probe)
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() { // the chart's own NetworkPolicy does that
		return Finding{OK, what, fmt.Sprintf("%s (not checked: %s does not answer the agent's pod, which needs no access)", t.StateRoot, probe), ""}
	}
	if err != nil {
		return Finding{
			Warn, what, fmt.Sprintf("%s: no connection from here to %s: %v", t.StateRoot, probe, err),
			"check that jobs' pods may connect to it from " + t.Namespace + " (this check ran in the agent's pod, whose NetworkPolicy may block it)",
		}
	}
	conn.Close()

	return Finding{OK, what, fmt.Sprintf("%s, connected to %s (not checked: credentials)", t.StateRoot, probe), ""}
}

// storageHost is where a root is served: at its endpoint, or where its kind is well known for; "" if that cannot be told.
func storageHost(root *url.URL, endpoint string) string {
	if endpoint != "" {
		if u, err := url.Parse(endpoint); err == nil && u.Host != "" {
			port := u.Port()
			if port == "" {
				port = map[string]string{"http": "80"}[u.Scheme]
			}

			return net.JoinHostPort(u.Hostname(), cmp.Or(port, "443"))
		}

		return endpoint
	}
	switch root.Scheme {
	case "s3", "s3a", "s3p":
		return "s3.amazonaws.com:443"
	case "gs":
		return "storage.googleapis.com:443"
	case "abfs", "abfss", "wasb", "wasbs":
		return net.JoinHostPort(root.Hostname(), "443")
	case "hdfs":
		if root.Port() != "" {
			return root.Host
		}
	}

	return ""
}
