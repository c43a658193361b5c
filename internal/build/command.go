package build

import (
	"encoding/json"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"
)

// info is what version -o prints.
type info struct {
	Version  string `json:"version"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func infoOf(version string) info {
	return info{version, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
}

func (i info) line(program string) string {
	return fmt.Sprintf("%s %s %s %s", program, i.Version, i.Go, i.Platform)
}

// AddFlag gives a program --version, which prints the same line as Command in place of root.RunE. Cobra's own flag
// would need a template for that line, and with templates the linker keeps all unused methods.
func AddFlag(root *cobra.Command, version string) {
	isAsked, run := root.Flags().Bool("version", false, "print the version of this command"), root.RunE
	root.RunE = func(c *cobra.Command, args []string) error {
		if !*isAsked {
			return run(c, args)
		}
		_, err := fmt.Fprintln(c.OutOrStdout(), infoOf(version).line(root.Name()))

		return err
	}
}

// Command is the verb version of a program.
func Command(program, version string) *cobra.Command {
	var form format
	c := &cobra.Command{
		Use: "version", Short: "Print the version of this command", Args: cobra.NoArgs,
		Example: "  " + program + " version -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			text, err := form.print(program, infoOf(version))
			if err == nil {
				_, err = fmt.Fprintln(c.OutOrStdout(), text)
			}

			return err
		},
	}
	c.Flags().VarP(&form, "output", "o", "json or yaml")

	return c
}

// format is a value of -o; the zero is one line for people.
type format string

func (f *format) String() string { return string(*f) }

// Type is how the help names the value.
func (f *format) Type() string { return "string" }

// Set refuses what print does not know.
func (f *format) Set(s string) error {
	if s != "json" && s != "yaml" {
		return fmt.Errorf("want json or yaml")
	}
	*f = format(s)

	return nil
}

func (f *format) print(program string, i info) (string, error) {
	switch *f {
	case "json":
		text, err := json.MarshalIndent(i, "", "  ")

		return string(text), err
	case "yaml":
		text, err := yaml.Marshal(i)

		return string(text[:max(0, len(text)-1)]), err // the caller ends the last line
	default:
		return i.line(program), nil
	}
}
