package cli

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) discoverCmd() *cobra.Command {
	var o tryOptions
	cmd := &cobra.Command{
		Use: "discover TABLE -f FILE", Short: "Write the columns of a table from its records", Args: args(1, 1),
		Long: `Print the whole CREATE TABLE for a table that the job's SQL declares with its options, and without columns:

  CREATE TABLE orders WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json', …);

It works for JSON and CSV in Kafka and files, for Avro with a schema registry, and for tables of PostgreSQL and MySQL. It reads up
to 1,000 records in the job's cluster, under the rules and limits of "waterwheel try". Comments say what was guessed.

Only the declaration goes to standard output. No file is changed.`,
		Example: "  waterwheel discover orders -f job.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.withManifests(cmd, args, o.files, func(h *hub, docs []document) error {
				d, err := o.documentOf(docs)
				if err != nil {
					return err
				}
				if err := h.supply(cmd, []document{d}); err != nil {
					return err
				}
				if err := h.discover(cmd, d, args[0]); err != nil {
					return h.tryFailure(cmd.Context(), d, err)
				}
				return nil
			})
		},
	}
	cmd.Flags().StringArrayVarP(&o.files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	cmd.Flags().StringVar(&o.job, "job", "", "the `name` of the job, if the files have several with SQL")
	return cmd
}

func (h *hub) discover(cmd *cobra.Command, d document, table string) error {
	stream, err := h.discoveries.DiscoverTable(cmd.Context(), adminv1.DiscoverTableRequest_builder{Job: d.Value, Table: table}.Build())
	if err != nil {
		return err
	}
	defer stream.Close()
	for told := ""; ; {
		m, err := stream.Receive()
		switch {
		case errors.Is(err, io.EOF):
			return exitf(ExitUnreachable, "the connection to the hub at %s has ended: run the command again", h.server)
		case unknownCall(err):
			return exitf(ExitError, "the hub at %s is too old to discover a table: upgrade it", h.server)
		case err != nil:
			return err
		case m.HasTable():
			say(cmd, "%s", m.GetTable().GetDeclaration())
			return nil
		case m.GetWaiting() != "" && m.GetWaiting() != told:
			told = m.GetWaiting()
			cmd.PrintErrln(oneLine(told))
		}
	}
}
