package kafkadist

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// MinJava is the oldest Java that runs the broker.
const MinJava = 17

// Broker is a Kafka cluster of one process. Addresses are host:port.
type Broker struct {
	Java, ClassPath string
	Dir             string // of its configuration and data

	Plain, Controller string
	SASL              string // optional listener with the mechanism PLAIN
	User, Password    string // of that listener

	TransactionVersion int      // 1 or 2, fixed at the first Prepare; 0: Kafka's default
	Properties         []string // further lines of server.properties, which override earlier ones
}

const singleNode = `process.roles=broker,controller
node.id=1
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=%s
controller.quorum.voters=1@%s
listeners=CONTROLLER://%[2]s,%[3]s
advertised.listeners=%[3]s
num.partitions=2
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
log.cleaner.dedupe.buffer.size=8388608
broker.session.timeout.ms=30000
`

func (b Broker) config() string { return filepath.Join(b.Dir, "server.properties") }
func (b Broker) data() string   { return filepath.Join(b.Dir, "data") }

func (b Broker) properties() string {
	listeners, login := "PLAINTEXT://"+b.Plain, ""
	if b.SASL != "" {
		listeners += ",SASL_PLAINTEXT://" + b.SASL
		login = fmt.Sprintf("sasl.enabled.mechanisms=PLAIN\nlistener.name.sasl_plaintext.plain.sasl.jaas.config="+
			"org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=%q;\n", b.User, b.Password)
		login = strings.ReplaceAll(login, `\`, `\\`) // a file of properties has escapes of its own
	}
	// Kafka splits log.dirs at commas and reads it as Latin-1, so the path is relative.
	data := filepath.Join(filepath.Base(b.Dir), "data")
	return fmt.Sprintf(singleNode, data, b.Controller, listeners) + login + strings.Join(b.Properties, "\n") + "\n"
}

// Prepare writes the configuration, and formats the storage if it is new.
func (b Broker) Prepare(ctx context.Context) error {
	if err := errors.Join(os.MkdirAll(b.Dir, 0o755), os.WriteFile(b.config(), []byte(b.properties()), 0o600)); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(b.data(), "meta.properties")); err == nil {
		return nil
	}
	argv := b.java("kafka.tools.StorageTool", "format", "--cluster-id", "d2F0ZXJ3aGVlbC1rYWZrYQ", "--config", b.config())
	if b.TransactionVersion != 0 {
		argv = append(argv, "--feature", fmt.Sprint("transaction.version=", b.TransactionVersion))
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir = filepath.Dir(b.Dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("format %s: %w: %s", b.data(), err, out)
	}
	return nil
}

// Command runs a prepared broker. Start it in the parent of Dir.
func (b Broker) Command() []string { return b.java("kafka.Kafka", b.config()) }

func (b Broker) java(args ...string) []string {
	return append([]string{
		b.Java, "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSS",
		"-cp", b.ClassPath,
	}, args...)
}
