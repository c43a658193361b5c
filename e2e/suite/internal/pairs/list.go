package pairs

import "slices"

// Item is a feature or a situation that touches rows or state. It is a trait that a job has, or an event that it passes.
type Item string

// The traits. A job has one of the first three.
const (
	SQL    Item = "sql"
	Jar    Item = "jar"    // of the Table API
	Python Item = "python" // of the Table API, with a function in Python

	Delay     Item = "delay"
	Shared    Item = "shared"
	Standby   Item = "standby" // on a host, it starts no process
	RocksDB   Item = "rocksdb"
	LastState Item = "last-state"
	Cold      Item = "cold"
	Quiet     Item = "quiet" // its checkpoints rest when an event begins, and it gets no row until the event is over

	FromKafka   Item = "from-kafka"
	FromFiles   Item = "from-files"
	FromChanges Item = "from-changes" // Debezium's records in Kafka, which begin midway
	FromUpserts Item = "from-upserts"
	FromCapture Item = "from-capture" // postgres-cdc

	ToTransactions Item = "to-transactions" // Kafka with exactly-once
	ToFiles        Item = "to-files"
	ToUpserts      Item = "to-upserts"
	ToJDBC         Item = "to-jdbc"
	ToLake         Item = "to-lake" // Paimon
)

// The events.
const (
	SkipRecord Item = "skip"
	Seek       Item = "seek" // forward in one partition, and back in the other
	Replay     Item = "replay"
	Edit       Item = "edit"
	Rescale    Item = "rescale"
	Move       Item = "move"
	Failover   Item = "failover"
	Undelete   Item = "undelete"
	Rollback   Item = "rollback" // of an edit that fails at its first row
	Suspension Item = "suspension"
	Kill       Item = "kill" // of the TaskManagers, and then of the JobManager
	Export     Item = "export"
)

var (
	programs    = []Item{SQL, Jar, Python}
	appending   = []Item{FromKafka, FromFiles}
	changing    = []Item{FromChanges, FromUpserts, FromCapture}
	sources     = slices.Concat(appending, changing)
	copySinks   = []Item{ToTransactions, ToFiles}
	totalsSinks = []Item{ToUpserts, ToJDBC, ToLake}
	connectors  = slices.Concat(sources, copySinks, totalsSinks)
	traits      = slices.Concat(programs, []Item{Delay, Shared, Standby, RocksDB, LastState, Cold, Quiet}, connectors)

	// remembered events change what the job has read. Each other event must respect that, so it has to come after them.
	remembered = []Item{SkipRecord, Seek, Replay}
	// lasting events leave the job with another version, size, term or uid.
	lasting = []Item{Edit, Rescale, Move, Failover, Undelete}
	// passing events leave only a run, so they matter only to the next event. After an export there is none.
	passing = []Item{Rollback, Suspension, Kill, Export}
	events  = slices.Concat(remembered, lasting, passing)

	// List has all items.
	List = slices.Concat(traits, events)
)

// Impossible has the pairs that no job can have, each with its reason.
var Impossible = map[Pair]string{
	{SQL, Jar}:    "a job has one program",
	{SQL, Python}: "a job has one program",
	{Jar, Python}: "a job has one program",
}

// Refused has the pairs that the product refuses before anything stops, each with the words that name the cause.
var Refused = map[Pair][]string{
	{Jar, Delay}:      {"spec.maxDelay", "needs spec.sql"},
	{Python, Delay}:   {"spec.maxDelay", "needs spec.sql"},
	{Jar, Replay}:     {"replay", "SQL"},
	{Python, Replay}:  {"replay", "SQL"},
	{Python, Shared}:  {"spec.shareWith", "Python"},
	{Shared, Standby}: {"spec.standby", "spec.shareWith"},
}

// Declined has the pairs in which the job runs without its delay or its rest, and says why. They count as refused.
var Declined = []Pair{{Delay, FromChanges}, {Delay, FromCapture}, {Delay, ToLake}, {Quiet, FromCapture}, {Quiet, ToLake}}
