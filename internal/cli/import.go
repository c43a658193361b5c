package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// maxContexts bounds a file that is imported, in bytes.
const maxContexts = 1 << 20

func importCmd() *cobra.Command {
	var name string
	var use, replace bool
	cmd := &cobra.Command{
		Use: "import FILE|-", Short: "Import contexts from a file or stdin, such as the output of waterwheel-hub context", Args: args(1, 1),
		Example: "  kubectl -n waterwheel exec waterwheel-hub-0 -c hub -- waterwheel-hub context --config /etc/waterwheel/hub.yaml | waterwheel config import - --use",
		RunE: func(cmd *cobra.Command, args []string) error {
			from, err := readContexts(cmd.InOrStdin(), args[0])
			if err != nil {
				return err
			}
			if name != "" {
				if len(from.Contexts) != 1 {
					return usagef("--name needs a file with one context; %s has %d", from.path, len(from.Contexts))
				}
				from.Contexts[0].Name, from.CurrentContext = name, name
			}
			cfg, err := loadConfig()
			if err != nil {
				return err
			}
			if err := cfg.take(from, replace); err != nil {
				return err
			}
			if use && from.index(from.CurrentContext) >= 0 {
				cfg.CurrentContext = from.CurrentContext
			}
			if err := cfg.Save(); err != nil {
				return err
			}
			for _, c := range from.Contexts {
				current := ""
				if c.Name == cfg.CurrentContext {
					current = ", now current"
				}
				say(cmd, "context %q imported: %s%s", c.Name, c.Hub, current)
			}
			if from.index(cfg.CurrentContext) < 0 {
				say(cmd, "context %q stays current; to switch: waterwheel config use-context %s",
					cfg.CurrentContext, shell.Word(from.Contexts[max(0, from.index(from.CurrentContext))].Name))
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "name for the context (default: the name in the file)")
	f.BoolVar(&use, "use", false, "switch to the file's current context")
	f.BoolVar(&replace, "replace", false, "replace existing contexts that have the same names")
	return cmd
}

// readContexts reads a file of contexts, each of them complete; - is the input.
func readContexts(in io.Reader, path string) (*Config, error) {
	cfg := &Config{path: path}
	if path == "-" {
		cfg.path = "stdin"
	} else {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("reading contexts: %w", err)
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, maxContexts+1))
	if err != nil {
		return nil, fmt.Errorf("reading contexts: %w", err)
	}
	if len(data) > maxContexts {
		return nil, usagef("%s is not a file of contexts: it is too long", cfg.path)
	}
	if err := cfg.read(data); err != nil {
		return nil, err
	}
	if len(cfg.Contexts) == 0 {
		return nil, usagef("no contexts in %s", cfg.path)
	}
	for i, c := range cfg.Contexts {
		if c.Name == "" || !c.complete() {
			return nil, usagef("context %q of %s is incomplete: it needs a name, a hub, and a token or else a certificate, a key and the hub's root certificates", c.Name, cfg.path)
		}
		if path == "-" && c.CAFile+c.CertFile+c.KeyFile+c.TokenFile+c.SessionFile != "" {
			return nil, usagef("context %q names certificate files by relative paths, which stdin does not have: import the file by its name", c.Name)
		}
		if err := cfg.Contexts[i].settle(cfg); err != nil {
			return nil, err
		}
	}
	return cfg, nil
}

// settle makes the paths of a context independent of its file.
func (c *Context) settle(cfg *Config) error {
	for _, p := range []*string{&c.CAFile, &c.CertFile, &c.KeyFile, &c.TokenFile, &c.SessionFile} {
		if *p == "" {
			continue
		}
		abs, err := filepath.Abs(cfg.file(*p))
		if err != nil {
			return fmt.Errorf("context %q: %w", c.Name, err)
		}
		*p = abs
	}
	return nil
}

// take adds the contexts of another file, all or none.
func (c *Config) take(from *Config, replace bool) error {
	for _, x := range from.Contexts {
		if i := c.index(x.Name); i >= 0 && !replace && c.Contexts[i] != x {
			return exitf(ExitConflict, "context %q already exists, for %s: add --replace, or choose another name with --name", x.Name, c.Contexts[i].Hub)
		}
	}
	for _, x := range from.Contexts {
		c.Set(x)
	}
	return nil
}
