package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/convert"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// maxConverted bounds one file that is converted, in bytes.
const maxConverted = 32 << 20

func (a *app) convertCmd() *cobra.Command {
	var files []string
	var cluster string
	cmd := &cobra.Command{
		Use: "convert -f FILE", Short: "Print jobs for objects of the Flink Kubernetes Operator", Args: args(0, 0),
		Long: `Print jobs for FlinkDeployments and FlinkSessionJobs of the Flink Kubernetes Operator, ready for apply. Nothing is changed.

Comments in the output say what differs, and what has no counterpart. What you have to do before the job can run is also written
to stderr.`,
		Example: "  waterwheel convert -f clicks.yaml --cluster eu-1 > job.yaml\n" +
			"  kubectl get flinkdeployment clicks -o yaml | waterwheel convert -f - --cluster eu-1 | waterwheel apply -f -",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(files) == 0 {
				return usagef("-f is required: -f FILE, -f DIRECTORY or -f - (stdin)")
			}
			objects, faults, err := readObjects(files, cmd.InOrStdin())
			if err != nil {
				return err
			}
			result := convert.Convert(objects, convert.Options{Cluster: cluster, Tenant: a.tenant})
			sayConverted(cmd, result)
			switch faults = append(faults, result.Faults...); {
			case len(faults) > 0:
				return faults
			case len(result.Jobs) == 0:
				return usagef("no FlinkDeployment or FlinkSessionJob of flink.apache.org/v1beta1 in %q", files)
			}
			return nil
		},
	}
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	cmd.Flags().StringVar(&cluster, "cluster", "", "cluster that is to run the jobs")
	return cmd
}

// sayConverted prints manifests, and what is left to do for people.
func sayConverted(cmd *cobra.Command, r convert.Result) {
	for _, n := range r.Others {
		say(cmd, "# %s", n)
	}
	for i, j := range r.Jobs {
		if i > 0 {
			say(cmd, "---")
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s", j.YAML())
		for _, n := range j.Notes {
			if n.To {
				cmd.PrintErrf("job/%s: %s\n", oneLine(j.Name), asText(n.String()))
			}
		}
	}
}

// readObjects reads all files. A broken one does not keep back the others.
func readObjects(paths []string, stdin io.Reader) ([]convert.Object, manifest.Faults, error) {
	var objects []convert.Object
	var faults manifest.Faults
	for _, path := range paths {
		files, err := objectFiles(path)
		if err != nil {
			return nil, nil, err
		}
		for _, file := range files {
			name, data, err := readObjectFile(file, stdin)
			if err != nil {
				return nil, nil, err
			}
			more, err := convert.Read(name, data)
			if bad, ok := errors.AsType[manifest.Faults](err); ok {
				faults = append(faults, bad...)
			}
			objects = append(objects, more...)
		}
	}
	return objects, faults, nil
}

// objectFiles are the files of a directory, not below; any other path is itself.
func objectFiles(path string) ([]string, error) {
	if info, err := os.Stat(path); path == "-" || err == nil && !info.IsDir() {
		return []string{path}, nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, fmt.Errorf("reading objects: %w", err)
	}
	var files []string
	for _, e := range entries {
		if slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(e.Name())) && !e.IsDir() {
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("reading objects: %s has no .yaml, .yml or .json files", path)
	}
	return files, nil
}

func readObjectFile(path string, stdin io.Reader) (name string, data []byte, err error) {
	source, name := stdin, "stdin"
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return "", nil, fmt.Errorf("reading objects: %w", err)
		}
		defer file.Close()
		source, name = file, path
	}
	if data, err = io.ReadAll(io.LimitReader(source, maxConverted+1)); err != nil {
		return "", nil, fmt.Errorf("reading %s: %w", name, err)
	}
	if len(data) > maxConverted {
		return "", nil, usagef("%s is larger than %d bytes", name, maxConverted)
	}
	return name, data, nil
}
