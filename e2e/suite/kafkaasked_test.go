//go:build e2e && !kind

package suite

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

func TestKafkaAndPostgresAreAskedBeforeTheStop(t *testing.T) {
	env := setup(t)
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"in", "out"}, Login: true})
	db.Run(t, "CREATE TABLE names (k INT PRIMARY KEY, name TEXT); CREATE TABLE seen (n BIGINT, name TEXT)")
	database := net.JoinHostPort(db.Host, db.Port)
	jdbc := func(table string) string {
		return fmt.Sprintf("WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://%s/%s', 'table-name' = '%s', 'username' = '%s', 'password' = '$(%s)');\n",
			database, postgres.Database, table, postgres.User, postgres.PasswordVariable)
	}
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.Extra = "  connectors: [kafka, jdbc]\n"
	good := "CREATE TABLE names (k INT, name STRING, unread STRING) " + jdbc("names") +
		"CREATE TABLE seen (n BIGINT, name STRING) " + jdbc("seen") + job.Spec.SQL +
		"\nINSERT INTO seen SELECT n, name FROM src JOIN names FOR SYSTEM_TIME AS OF src.t ON src.k = names.k;"
	job.Spec.SQL = good
	before := job.Start(t).WaitCheckpoint(t)
	edit := func(pairs ...string) { job.Spec.SQL = strings.NewReplacer(pairs...).Replace(good) }

	edit("$("+kafka.PasswordVariable+")", "$("+postgres.PasswordVariable+")", jdbc("names"), strings.Replace(jdbc("names"), "$(POSTGRES", "$(KAFKA", 1))
	checkEdit(t, env, job, "exit status 2", "table names, option 'password' or 'username': the database refuses the login",
		"table src, option 'properties.sasl.jaas.config': Kafka refuses the login")
	edit("'in'", "'inn'", "'out'", "'outt'", "= 'seen'", "= 'sen'")
	checkEdit(t, env, job, "line 3, column 1: table src, option 'topic': Kafka has no topic inn",
		"Kafka has no topic outt, and creates none by itself", "the database has no table sen")
	edit("name STRING, unread STRING", "title STRING, unread STRING", "n, name FROM", "n, title FROM", jdbc("seen"), strings.Replace(jdbc("seen"), "/postgres'", "/shop'", 1))
	checkEdit(t, env, job, "table names, option 'table-name': that table has no column title", "table seen, option 'url': the server has no such database")
	edit(broker.SASL, framework.FreeAddress(t, db.Host), jdbc("seen"), strings.Replace(jdbc("seen"), database, framework.FreeAddress(t, db.Host), 1))
	checkEdit(t, env, job, "Kafka gives no answer at this new address", "the database gives no answer at this new address", "check: never")
	topics, err := broker.Admin.ListTopics(t.Context())
	if err != nil || topics.Has("inn") || topics.Has("outt") {
		t.Errorf("after the checks, Kafka has the topics %v: %v", topics.Names(), err)
	}

	// The same edit is checked again when its table exists.
	edit("= 'seen'", "= 'later'", "unread", "unused")
	job.Apply(t)
	job.WaitWhy(t, "the database has no table later")
	job.CheckUndisturbed(t, before, 0)
	db.Run(t, "CREATE TABLE later (LIKE seen)")
	env.Run(t, "restart", job.Name)
	job.WaitNewRun(t)
	job.WaitCheckpoint(t)

	good = job.Spec.SQL
	startDatabase := db.Stop(t)
	edit("'later'", "'seen'", "'topic' = 'out'", "'topic' = 'out', 'properties.linger.ms' = '10'")
	checkEdit(t, env, job, "exit status 1", "not known: line 2, table seen: the database gives no answer",
		"table dst: Kafka takes the login and has the topic")
	startDatabase()
}
