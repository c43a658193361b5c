package kafka

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/kafkadist"
)

// The login of the SASL listener, and the variable from which jobs read the password.
const (
	User             = "job"
	Password         = `only-for-tests\n"; $1''\` // with what SQL and JAAS have to escape
	PasswordVariable = "KAFKA_PASSWORD"
)

// Partitions is how many each topic has.
const Partitions = 2

// Options of a broker. The zero value works on a host.
type Options struct {
	Host               string // on which it listens; default: loopback
	Topics             []string
	TransactionVersion int // 1, or 2 as by default
	// Login makes jobs use the SASL listener. They get PasswordVariable from the key "password" of Secret, or without
	// one from their agent.
	Login  bool
	Secret string
	// ACLs makes the broker obey them. What has none is open to all.
	ACLs bool
	// Properties are further lines of the broker's configuration.
	Properties []string
	// JavaOptions are further options of its JVM.
	JavaOptions []string
}

// Broker is a Kafka cluster of one process. It creates no topic by itself.
type Broker struct {
	kafkadist.Broker

	Admin *kadm.Client

	options Options
	client  *kgo.Client
	process *os.Process
	ended   context.Context
}

// Start starts a new broker and waits until it answers.
func Start(tb testing.TB, o Options) *Broker {
	tb.Helper()
	jdk, err := flinkdist.FindJDK(tb.Context(), flinkdist.Runtime, nil)
	must(tb, err)
	classPath, err := kafkadist.Fetch(tb.Context(), "")
	must(tb, err)
	const loopback = "127.0.0.1"
	host := cmp.Or(o.Host, loopback)
	b := &Broker{
		options: o,
		Java:    jdk.Java, ClassPath: classPath, Dir: tb.TempDir(),
		Plain: framework.FreeAddress(tb, host), SASL: framework.FreeAddress(tb, host), Controller: framework.FreeAddress(tb, loopback),
		User: User, Password: Password, TransactionVersion: o.TransactionVersion,
		Properties: []string{"auto.create.topics.enable=false", "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000"},
	}
	if o.ACLs {
		b.Properties = append(b.Properties, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true")
	}
	b.Properties = append(b.Properties, o.Properties...)
	must(tb, b.Prepare(tb.Context()))
	tb.Cleanup(func() { b.signal(syscall.SIGKILL) })
	b.client = b.Client(tb)
	b.Admin = kadm.NewClient(b.client)
	b.StartAgain(tb)
	b.CreateTopics(tb, o.Topics...)
	return b
}

// StartAgain starts a stopped broker with its data and addresses.
func (b *Broker) StartAgain(tb testing.TB) {
	tb.Helper()
	log, err := os.Create(filepath.Join(b.Dir, "kafka.log"))
	must(tb, err)
	defer log.Close()
	argv, lasting := b.Command(), context.WithoutCancel(tb.Context()) // jobs need it while the test cleans up
	cmd := exec.CommandContext(lasting, argv[0], slices.Concat(b.options.JavaOptions, argv[1:])...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Dir(b.Dir), log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(tb, cmd.Start())
	ended, end := context.WithCancelCause(lasting)
	go func() { end(cmd.Wait()) }()
	b.process, b.ended = cmd.Process, ended
	if err := framework.Poll(ended, framework.Timeout, b.client.Ping); err != nil {
		text, _ := os.ReadFile(log.Name()) // the error is reported without it too
		tb.Fatalf("start Kafka: %v\n%s", err, text[max(0, len(text)-4000):])
	}
}

// Stop shuts the broker down.
func (b *Broker) Stop() { b.signal(syscall.SIGTERM) }

func (b *Broker) signal(sig syscall.Signal) {
	if b.process != nil && b.process.Signal(sig) == nil {
		<-b.ended.Done()
	}
}

// Client returns a new client of the plain listener, which finds a restarted broker quickly.
func (b *Broker) Client(tb testing.TB, options ...kgo.Opt) *kgo.Client {
	tb.Helper()
	const retry = 250 * time.Millisecond
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(b.Plain), kgo.MetadataMinAge(retry), kgo.RetryBackoffFn(func(int) time.Duration { return retry }),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1), kgo.RequestRetries(100), kgo.DisableClientMetrics(),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.AlwaysRetryEOF(), // a broker that shuts down closes new connections
	}, options...)...)
	must(tb, err)
	tb.Cleanup(client.Close)
	return client
}

// CreateTopics creates topics.
func (b *Broker) CreateTopics(tb testing.TB, topics ...string) {
	tb.Helper()
	for _, topic := range topics {
		_, err := b.Admin.CreateTopic(tb.Context(), Partitions, 1, nil, topic)
		must(tb, err)
	}
}

// Send writes one record of any content to the first partition.
func (b *Broker) Send(tb testing.TB, topic, value string) {
	tb.Helper()
	must(tb, b.client.ProduceSync(tb.Context(), &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr())
}

// Lag counts the records of a topic after a group's committed offsets. Flink commits them at each checkpoint.
func (b *Broker) Lag(tb testing.TB, group, topic string) (lag int64) {
	tb.Helper()
	var committed kadm.OffsetResponses
	must(tb, framework.Poll(tb.Context(), framework.Timeout, func(ctx context.Context) (err error) { // the coordinator starts on demand
		if committed, err = b.Admin.FetchOffsets(ctx, group); errors.Is(err, kerr.GroupIDNotFound) {
			return nil
		}
		return err
	}))
	ends, err := b.Admin.ListEndOffsets(tb.Context(), topic)
	must(tb, cmp.Or(err, ends.Error()))
	ends.Each(func(end kadm.ListedOffset) {
		read, _ := committed.Lookup(topic, end.Partition)
		lag += end.Offset - max(read.At, 0)
	})
	return lag
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
