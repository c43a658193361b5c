package dev

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func kafkaCommand(open opener) *cobra.Command {
	connected := func(do func(*cobra.Command, *kgo.Client, []string) error) func(*cobra.Command, []string) error {
		return func(c *cobra.Command, args []string) error {
			d, err := open(c)
			if err != nil {
				return err
			}
			client, err := d.connectKafka(c.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			return do(c, client, args)
		}
	}
	var follow bool
	read := &cobra.Command{
		Use: "read TOPIC", Short: "Print the committed records of a topic", Args: cobra.ExactArgs(1),
		Example: "  waterwheel dev kafka read orders -f",
		RunE: connected(func(c *cobra.Command, client *kgo.Client, args []string) error {
			return readTopic(c.Context(), client, args[0], follow, c.OutOrStdout())
		}),
	}
	read.Flags().BoolVarP(&follow, "follow", "f", false, "wait for new records until interrupted")
	root := &cobra.Command{
		Use: kafkaName, Short: "Use the broker of `dev up --kafka`",
		Example: "  waterwheel dev up --kafka\n  waterwheel dev kafka topics",
	}
	root.AddCommand(addressCommand(open), read, &cobra.Command{
		Use: "write TOPIC", Short: "Send each line of standard input to a topic, which is created if it is missing", Args: cobra.ExactArgs(1),
		Example: `  echo '{"product": "tea", "cents": 250}' | waterwheel dev kafka write orders`,
		RunE: connected(func(c *cobra.Command, client *kgo.Client, args []string) error {
			return writeTopic(c.Context(), client, args[0], c.InOrStdin())
		}),
	}, &cobra.Command{
		Use: "topics", Short: "List the topics", Args: cobra.NoArgs,
		Example: "  waterwheel dev kafka topics",
		RunE: connected(func(c *cobra.Command, client *kgo.Client, _ []string) error {
			return listTopics(c.Context(), client, c.OutOrStdout())
		}),
	})
	return root
}

func addressCommand(open opener) *cobra.Command {
	var login bool
	c := &cobra.Command{
		Use: "address", Short: "Print the broker's address", Args: cobra.NoArgs,
		Example: "  waterwheel dev kafka address",
		RunE: func(c *cobra.Command, _ []string) error {
			d, err := open(c)
			if err != nil {
				return err
			}
			broker, err := d.broker()
			if err != nil {
				return err
			}
			port := broker.Port
			if login {
				port = broker.LoginPort
			}
			if port == 0 {
				return fmt.Errorf("the Kafka broker takes no login yet: run `%s`", d.at.command("up"))
			}
			_, err = fmt.Fprintln(d.out, address(port))
			return err
		},
	}
	c.Flags().BoolVar(&login, "login", false,
		fmt.Sprintf("the address that needs a login: SASL_PLAINTEXT with PLAIN, user %s, password %s", kafkaUser, kafkaPassword))
	return c
}

func kafkaClient(port int, more ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(more, kgo.SeedBrokers(address(port)), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(),
		kgo.MetadataMinAge(250*time.Millisecond), kgo.UnknownTopicRetries(-1), kgo.RecordDeliveryTimeout(time.Minute),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableClientMetrics())...)
}

func (d dev) broker() (*kafkaBroker, error) {
	w, _, err := d.at.load()
	if err != nil {
		return nil, err
	}
	if w.Kafka == nil {
		return nil, fmt.Errorf("%s has no Kafka broker: start one with `%s`", d.at, d.at.command("up", "--kafka"))
	}
	return w.Kafka, nil
}

func (d dev) connectKafka(ctx context.Context) (*kgo.Client, error) {
	broker, err := d.broker()
	if err != nil {
		return nil, err
	}
	client, err := kafkaClient(broker.Port)
	if err != nil {
		return nil, err
	}
	if err := client.Ping(ctx); err != nil {
		client.Close()
		return nil, fmt.Errorf("the Kafka broker does not answer (%w): start it with `%s`", err, d.at.command("up"))
	}
	return client, nil
}

func createTopics(ctx context.Context, client *kgo.Client, topics ...string) error {
	for _, topic := range topics {
		if r, err := kadm.NewClient(client).CreateTopic(ctx, -1, -1, nil, topic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("create topic %q: %s", topic, cmp.Or(r.ErrMessage, err.Error()))
		}
	}
	return nil
}

func listTopics(ctx context.Context, client *kgo.Client, out io.Writer) error {
	topics, err := kadm.NewClient(client).ListTopics(ctx)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, t := range topics.Sorted() {
		rows = append(rows, []string{t.Topic, strconv.Itoa(len(t.Partitions))})
	}
	return cli.Columns(out, []string{"TOPIC", "PARTITIONS"}, rows)
}

func writeTopic(ctx context.Context, client *kgo.Client, topic string, in io.Reader) error {
	if err := createTopics(ctx, client, topic); err != nil {
		return err
	}
	const maxRecord = 1 << 20
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxRecord)
	var sent kgo.FirstErrPromise
	for lines.Scan() {
		if len(lines.Bytes()) > 0 {
			client.Produce(ctx, &kgo.Record{Topic: topic, Value: bytes.Clone(lines.Bytes())}, sent.Promise())
		}
	}
	return errors.Join(sent.Err(), lines.Err())
}

func readTopic(ctx context.Context, client *kgo.Client, topic string, follow bool, out io.Writer) error {
	unread, err := committedEnds(ctx, kadm.NewClient(client), topic)
	if err != nil {
		return err
	}
	client.AddConsumeTopics(topic)
	for follow || len(unread) > 0 {
		fetches := client.PollFetches(ctx)
		if follow && ctx.Err() != nil {
			return nil //nolint:nilerr // an interrupt is how --follow ends
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		for r := range fetches.RecordsAll() {
			if r.Offset+1 >= unread[r.Partition] {
				delete(unread, r.Partition)
			}
			if !r.Attrs.IsControl() { // the last offset is often the marker that ends a transaction
				fmt.Fprintf(out, "%s\n", r.Value)
			}
		}
	}
	return nil
}

// committedEnds returns the offset after the committed records for each partition that has some.
func committedEnds(ctx context.Context, admin *kadm.Client, topic string) (map[int32]int64, error) {
	topics, err := admin.ListTopics(ctx)
	if err != nil {
		return nil, err
	}
	if !topics.Has(topic) {
		return nil, fmt.Errorf("no topic %q: %s", topic, listOf(topics.Names()))
	}
	starts, err1 := admin.ListStartOffsets(ctx, topic)
	ends, err2 := admin.ListCommittedOffsets(ctx, topic)
	offsets := map[int32]int64{}
	for partition, end := range ends[topic] {
		if end.Offset > starts[topic][partition].Offset {
			offsets[partition] = end.Offset
		}
	}
	return offsets, errors.Join(err1, err2, starts.Error(), ends.Error())
}
