package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) rootCmd() *cobra.Command {
	return group("root", "Replace the root certificate of the hub",
		"  waterwheel root rotate\n  waterwheel admin renew    # each admin, once\n  waterwheel root status\n  waterwheel root retire    # when nobody depends on the old root",
		a.rootStatusCmd(), a.rootRotateCmd(), a.rootRetireCmd())
}

func (a *app) rootStatusCmd() *cobra.Command {
	var form output
	var bundle bool
	cmd := &cobra.Command{
		Use: "status", Short: "List the roots, and who still depends on an older one", Args: args(0, 0),
		PreRunE: func(*cobra.Command, []string) error { return form.check() },
		Example: "  waterwheel root status\n  waterwheel root status --bundle > ca.pem",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			got, err := h.roots.GetRoots(cmd.Context(), new(adminv1.GetRootsRequest))
			switch {
			case err != nil:
				return err
			case bundle:
				_, err = fmt.Fprint(cmd.OutOrStdout(), got.GetRoots().GetCaBundle())
				return err
			case form == asJSON || form == asYAML:
				return form.one(cmd.OutOrStdout(), got.GetRoots())
			}
			return a.showRoots(cmd, got.GetRoots())
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	cmd.Flags().BoolVar(&bundle, "bundle", false, "print only the trusted roots, as PEM")
	return cmd
}

func (a *app) rootRotateCmd() *cobra.Command {
	return &cobra.Command{
		Use: "rotate", Short: "Create a new root; all certificates stay valid", Args: args(0, 0),
		Example: "  waterwheel root rotate && waterwheel admin renew",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			got, err := h.roots.RotateRoot(cmd.Context(), new(adminv1.RotateRootRequest))
			if err != nil {
				return err
			}
			say(cmd, "root %d created. It signs all new certificates of agents and admins. Take a backup now: older ones lack it.\n", newest(got.GetRoots()))
			return a.showRoots(cmd, got.GetRoots())
		}),
	}
}

func (a *app) rootRetireCmd() *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use: "retire", Short: "Stop trusting all roots but the newest", Args: args(0, 0),
		Example: "  waterwheel root status\n  waterwheel root retire",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			got, err := h.roots.RetireRoots(cmd.Context(), adminv1.RetireRootsRequest_builder{Force: force}.Build())
			if err != nil {
				return err
			}
			if !got.GetChanged() {
				say(cmd, "Only root %d is trusted; nothing to retire. To replace it: waterwheel root rotate", newest(got.GetRoots()))
				return nil
			}
			say(cmd, "Older roots retired; the hub trusts only root %d. Take a backup now: older ones still trust them.", newest(got.GetRoots()))
			say(cmd, "An agent with hub.ca or hub.caFile also trusts the roots listed there. Replace them with: waterwheel root status --bundle")
			return nil
		}),
	}
	cmd.Flags().BoolVar(&force, "force", false, "also while others depend on them: their agents reconnect with a new certificate, admins need a new one")
	return cmd
}

func newest(roots *adminv1.Roots) (number int32) {
	for _, r := range roots.GetItems() {
		number = r.GetNumber()
	}
	return number
}

// showRoots prints the roots, their dependents, and the next step of a rotation.
func (a *app) showRoots(cmd *cobra.Command, roots *adminv1.Roots) error {
	out, rotating := cmd.OutOrStdout(), false
	t := newTable("ROOT", "STATE", "CREATED", "EXPIRES", "PIN")
	for _, r := range roots.GetItems() {
		rotating = rotating || r.GetState() == "trusted"
		t.add(number(r.GetNumber()), plain(r.GetState()), plain(r.GetCreatedAt().AsTime().Format(time.DateOnly)),
			plain(r.GetExpiresAt().AsTime().Format(time.DateOnly)), plain(r.GetPin()))
	}
	if err := t.write(out, a.colour(out)); err != nil || !rotating {
		return err
	}
	if roots.GetDependentCount() == 0 {
		say(cmd, "\nNo recorded certificate depends on an older root.")
	} else if err := a.showDependents(cmd, roots); err != nil {
		return err
	}
	say(cmd, "\nOther admins that `waterwheel-hub init` or `waterwheel-hub admin` created are not recorded: they must run `waterwheel admin renew` too.")
	say(cmd, "Last step: waterwheel root retire")
	return nil
}

func (a *app) showDependents(cmd *cobra.Command, roots *adminv1.Roots) error {
	say(cmd, "\nCertificates that depend on an older root: %d\n", roots.GetDependentCount())
	t := newTable("HOLDER", "ROOT", "EXPIRES", "NEXT")
	for _, d := range roots.GetDependents() {
		next := "its agent renews by itself"
		switch {
		case d.GetCaller():
			next = "this is you: run `waterwheel admin renew`"
		case d.GetKind() == "admin":
			next = "must run `waterwheel admin renew`"
		}
		t.add(plain(d.GetKind()+"/"+d.GetName()), number(d.GetRoot()), plain(until(a.now(), d.GetExpiresAt())), plain(next))
	}
	return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
}
