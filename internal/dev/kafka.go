package dev

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/kafkadist"
)

const (
	kafkaName    = "kafka"
	kafkaTimeout = 3 * time.Minute
	// kafkaVariable gives jobs the broker's address. It is not KAFKA, which users export for a broker of their own.
	kafkaVariable = "DEV_KAFKA"
)

// The login of the broker's second port. It protects nothing, since the first port needs none: it is for trying jobs that log in.
const (
	kafkaUser     = "dev"
	kafkaPassword = "dev-password"
)

// The pipeline for the broker, and its topics.
const (
	kafkaExample = "docs/examples/kafka"
	ordersTopic  = "orders"
	revenueTopic = "revenue"
)

// kafkaBroker is the broker of a world that was started with --kafka once.
type kafkaBroker struct {
	Port       int      `json:"port"`
	LoginPort  int      `json:"loginPort,omitempty"` // 0 until the next up, if an earlier release made the broker
	Controller int      `json:"controller"`
	Command    []string `json:"command"`
}

// choosePorts sets the ports that the broker lacks.
func (k *kafkaBroker) choosePorts(free func() (int, error)) (err error) {
	for _, port := range []*int{&k.Port, &k.LoginPort, &k.Controller} {
		if *port == 0 && err == nil {
			*port, err = free()
		}
	}
	return err
}

// variables are what the world adds to the environment of its processes. Jobs get them from their agent.
func (w *world) variables() []string {
	if w.Kafka == nil {
		return nil
	}
	return []string{kafkaVariable + "=" + address(w.Kafka.Port)}
}

// prepareKafka downloads and configures the broker. Only then does it become a part of the world.
func (d dev) prepareKafka(ctx context.Context, w *world, say func(string)) error {
	jdk, err := flinkdist.FindJDK(ctx, flinkdist.Runtime, nil)
	if err != nil {
		return err
	}
	if jdk.Version < kafkadist.MinJava {
		return fmt.Errorf("%s is Java %d, and the broker needs %d or newer: set JAVA_HOME", jdk.Java, jdk.Version, kafkadist.MinJava)
	}
	say("downloading")
	classPath, err := kafkadist.Fetch(ctx, w.Mirror)
	if err != nil {
		return err
	}
	lacksLogin := w.Kafka != nil && w.Kafka.LoginPort == 0
	w.Kafka = cmp.Or(w.Kafka, &kafkaBroker{})
	free, done := freePorts(w.ports()...)
	err = w.Kafka.choosePorts(free)
	done()
	if err != nil {
		return err
	}
	broker := kafkadist.Broker{
		Java: jdk.Java, ClassPath: classPath, Dir: d.at.kafka(), Plain: address(w.Kafka.Port), Controller: address(w.Kafka.Controller),
		SASL: address(w.Kafka.LoginPort), User: kafkaUser, Password: kafkaPassword,
		Properties: []string{
			"transaction.max.timeout.ms=3600000", // the default of Flink's sink
			"num.partitions=1",                   // a partition without records would hold event time back, and no window would close
		},
	}
	say(broker.Dir)
	if err := broker.Prepare(ctx); err != nil {
		return err
	}
	w.Kafka.Command = broker.Command()
	if err := d.at.save(*w); err != nil || !lacksLogin {
		return err
	}
	return d.restart(kafkaName)
}

// reloadSupervisor has the running supervisor start what is missing. One of a release that knows no broker is replaced.
func (d dev) reloadSupervisor(ctx context.Context, w world) error {
	if err := d.at.control(ctx, http.MethodPost, "/reload", nil, nil); err != nil || w.Kafka == nil {
		return err
	}
	if s, err := d.at.supervision(ctx); err != nil || s.process(kafkaName).State != "" {
		return err
	}
	if err := d.endSupervisor(ctx); err != nil {
		return err
	}
	return d.startSupervisor(ctx)
}

// waitKafka waits until the broker takes the login and has the topics of the example.
func (d dev) waitKafka(ctx context.Context, w world, say func(string)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, kafkaTimeout, fmt.Errorf("not ready within %s: see %s", kafkaTimeout, d.at.log(kafkaName)))
	defer cancel()
	client, err := kafkaClient(w.Kafka.LoginPort, kgo.SASL(plain.Auth{User: kafkaUser, Pass: kafkaPassword}.AsMechanism()))
	if err != nil {
		return err
	}
	defer client.Close()
	say(fmt.Sprintf("%s, in jobs $(%s)", address(w.Kafka.Port), kafkaVariable))
	return withLastLine(poll(ctx, func() (bool, error) {
		if s, err := d.at.supervision(ctx); err == nil && s.process(kafkaName).State == ProcessStopped && contains(w.NoRestart, kafkaName) {
			say("stopped; --no-restart is set")
			return true, nil
		}
		return client.Ping(ctx) == nil && createTopics(ctx, client, ordersTopic, revenueTopic) == nil, nil
	}), d.at.log(kafkaName))
}

// KafkaCommands start the example for the broker of the world in a directory, and show its rows.
func KafkaCommands(dir string) []string {
	return []string{"waterwheel apply -f " + kafkaExample + " --wait", CommandLine(dir, kafkaName, "read", revenueTopic, "--follow")}
}
