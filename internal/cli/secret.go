package cli

import (
	"errors"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/seal"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) secretCmd() *cobra.Command {
	return group("secret", "Set, list and delete secrets, of which the hub stores only ciphertext",
		"  waterwheel secret set kafka-password\n  waterwheel secret list",
		a.secretSetCmd(), a.secretListCmd(), a.secretDeleteCmd(), a.secretKeysCmd())
}

func (a *app) secretSetCmd() *cobra.Command {
	var file string
	var wait rollout
	var trust keyTrust
	cmd := &cobra.Command{
		Use: "set NAME", Short: "Seal a value for the tenant's clusters, and give it to the jobs that use it",
		Long: `Seal a value for the keys of the tenant's clusters, and save it at the hub. The hub stores only ciphertext.
Whoever can apply a job in the tenant can still get the value, because a job can print it.

The value comes from standard input or from --from-file; a terminal asks for it. A job names the secret in spec.env or spec.files:

  env:   [{name: KAFKA_PASSWORD, sealed: NAME}]
  files: [{path: truststore.p12, sealed: NAME}]

A file gets the exact bytes. A variable gets the text without line breaks at its end.

Each call is an edit of the jobs that use the secret, also with the same value. A cluster that joins later cannot open the secret
until you set it again.

The hub supplies the clusters' keys. This command remembers them, and says when one is new or has changed: see waterwheel secret keys.`,
		Example: "  waterwheel secret set kafka-password\n  waterwheel secret set truststore --from-file truststore.p12 --wait",
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) > 1 { // the usual error would print the value
				return usagef("secret set takes only the NAME: give the value on standard input, or with --from-file")
			}
			return args(1, 1)(cmd, given)
		},
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			if strings.Contains(args[0], "=") {
				return usagef("secret set takes only the NAME: give the value on standard input, or with --from-file")
			}
			if faults := flink.ValidateSecretName("NAME", args[0]); len(faults) > 0 {
				return usagef("%s", faults[0])
			}
			keys, err := trust.check(cmd, h)
			if err != nil {
				return err
			}
			value, err := secretValue(cmd, args[0], file)
			if err != nil {
				return err
			}
			sealed, err := seal.For(h.tenant, args[0], value, keys...)
			if err != nil {
				return err
			}
			resp, err := h.secrets.SetSecret(cmd.Context(), adminv1.SetSecretRequest_builder{
				Tenant: h.tenant, Name: args[0], Ciphertext: sealed.Ciphertext, WrappedKeys: sealed.WrappedKeys,
			}.Build())
			if err != nil {
				return err
			}
			trust.remember(cmd, h)
			say(cmd, "secret/%s version %d is sealed for %s", args[0], resp.GetSecret().GetVersion(), oneLine(strings.Join(resp.GetSecret().GetClusters(), ", ")))
			return h.followSecret(cmd, resp.GetEdits(), wait)
		}),
	}
	cmd.Flags().StringVar(&file, "from-file", "", "read the value from this file")
	wait.flags(cmd, "each job that uses it")
	trust.flags(cmd)
	return cmd
}

func secretValue(cmd *cobra.Command, name, path string) (value []byte, err error) {
	source, from := cmd.InOrStdin(), "standard input"
	if path != "" && path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, usagef("--from-file: %s: %v", path, reason(err))
		}
		defer file.Close()
		source, from = file, path
	}
	if file, ok := source.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		value, err = askHidden(cmd, file, "Value of secret "+name+" (not shown): ")
	} else {
		value, err = io.ReadAll(io.LimitReader(source, flink.MaxSecretBytes+1))
	}
	switch {
	case err != nil:
		return nil, usagef("%s: %v", from, reason(err))
	case len(value) > flink.MaxSecretBytes:
		return nil, usagef("%s: has more than %d bytes, which is the most for a secret", from, flink.MaxSecretBytes)
	case strings.Trim(string(value), "\r\n") == "":
		return nil, usagef("%s: is empty, so the secret was not changed", from)
	}
	return value, nil
}

// askHidden reads one line without an echo. The terminal gets its echo back also after Ctrl-C.
func askHidden(cmd *cobra.Command, terminal *os.File, prompt string) ([]byte, error) {
	fd := int(terminal.Fd())
	before, err := term.MakeRaw(fd)
	if err != nil {
		return nil, err
	}
	line, err := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{terminal, cmd.ErrOrStderr()}, "").ReadPassword(prompt)
	if errors.Is(err, io.EOF) {
		err = nil // nothing was entered
	}
	return []byte(line), errors.Join(err, term.Restore(fd, before))
}

// followSecret says which jobs have a new value, and waits for them as far as the flags say.
func (h *hub) followSecret(cmd *cobra.Command, edits []*adminv1.SecretEdit, wait rollout) error {
	var failed refusals
	for _, e := range edits {
		if e.GetWaits() != "" {
			say(cmd, "job/%s does not have it yet, and the hub tries again: %s", e.GetJob(), oneLine(e.GetWaits()))
			continue
		}
		say(cmd, "job/%s configured", e.GetJob())
		sayNotes(cmd, e.GetNotes())
	}
	for _, e := range edits {
		if !wait.wait && !wait.settled || failed.fatal() {
			break
		}
		j, err := h.job(cmd.Context(), e.GetJob())
		switch {
		case e.GetWaits() != "":
			err = exitf(ExitConflict, "job/%s does not have the new value yet", e.GetJob())
		case err == nil:
			err = h.followRollout(cmd, j, wait)
		}
		if err != nil {
			failed.add(h.explain(cmd.Context(), err))
		}
	}
	return failed.err()
}

func (a *app) secretListCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "list", Short: "List the tenant's secrets, the clusters that can open them, and the jobs that use them", Args: args(0, 0),
		Example: "  waterwheel secret list --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := form.check(); err != nil {
				return err
			}
			got, err := h.secrets.ListSecrets(cmd.Context(), adminv1.ListSecretsRequest_builder{Tenant: h.tenant}.Build())
			switch {
			case err != nil:
				return h.tooOld(err, "secrets")
			case form == asJSON || form == asYAML:
				return form.one(cmd.OutOrStdout(), got)
			case len(got.GetItems()) == 0:
				say(cmd, "Tenant %s has no secrets. Create one with waterwheel secret set NAME", h.tenant)
				a.sayObstacles(cmd, got.GetFailoverObstacles())
				return nil
			}
			t := newTable("NAME", "VERSION", "AGE", "SET-BY", "CLUSTERS", "CANNOT-OPEN", "JOBS")
			for _, s := range got.GetItems() {
				t.add(plain(s.GetName()), number(s.GetVersion()), plain(age(a.now(), s.GetSetAt())), plain(caller(s.GetSetBy())),
					plain(strings.Join(s.GetClusters(), ",")), cell{text: strings.Join(s.GetCannotOpen(), ","), colour: yellow}, plain(usersOf(s)))
			}
			defer a.sayObstacles(cmd, got.GetFailoverObstacles())
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

func (a *app) secretDeleteCmd() *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete all versions of a secret that no job uses", Args: args(1, 1),
		Example: "  waterwheel secret delete kafka-password",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			if _, err := h.secrets.DeleteSecret(cmd.Context(), adminv1.DeleteSecretRequest_builder{Tenant: h.tenant, Name: args[0]}.Build()); err != nil {
				return h.tooOld(err, "secrets")
			}
			say(cmd, "secret/%s deleted", oneLine(args[0]))
			return nil
		}),
	}
}
