package main

import "time"

// kindLimit is long, because each shard on kind first takes about five minutes to start its clusters.
const kindLimit = time.Hour

// parts are in the order of their run: first those that find faults quickly, and last the two that must run on the released code.
//
// A part also runs on the oldest Flink if most of it depends on the version, or if it has found a fault only there.
// Of the other parts, host-oldest and kind-oldest repeat the scenarios that depend on it.
var parts = []part{
	{name: "model", proves: "No sequence of six commands and faults loses a job's state"},
	{
		name: "seeds", calls: []string{"seeds SEED=" + seedMark}, shards: 10, each: "COUNT=500",
		proves: "5,000 drawn runs of the simulation keep its rules, with fences, restored hubs and clusters that are lost in a move",
	},
	// It keeps two cores busy for a quarter of an hour, and for twice as long if they are slow.
	{name: "simulation", limit: time.Hour, proves: "Each scenario of the simulation passes at its full length"},
	{name: "explore", shards: 4, each: "COUNT=500", proves: "The properties of the decisions hold for new drawn inputs"},
	{name: "oracle", shards: 3, each: "COUNT=100", proves: "300 drawn edits of SQL give the tables that the check promised, also from the oldest Flink to the newest"},
	{name: "host-replays", on: oldestAndNewest, shards: 2, each: "COUNT=500", proves: "Of 1,000 drawn replays, each that is called exact gives the right table"},
	// It counts its pairs over all its jobs, so it cannot be cut.
	{name: "host-pairs", on: newest, limit: 90 * time.Minute, proves: "Each trait of a job meets each event, and all tables stay right"},

	// In a new clone it also downloads its tools, and compiles all packages and linters.
	{name: "test", calls: []string{"test"}, limit: time.Hour, proves: "`make test` passes"},
	{name: "packages", proves: "The tests of the packages pass at full length, in a drawn order, with the race detector and a real API server"},
	{name: "race", proves: "The packages in which goroutines meet have no data race"},
	{name: "java", on: oldestAndNewest, proves: "All tests of the launcher and the SQL runner pass"},
	{name: "console", proves: "The console works in Chromium, also with real Flink and Kafka"},
	{name: "demo", proves: "`make demo` works"},
	{name: "postgres", proves: "The hub's store works on a real PostgreSQL"},
	{name: "keycloak", proves: "People log in with a real Keycloak"},
	{name: "spire", proves: "Hub and agent take their identities from a real SPIRE"},
	{name: "ipv6", proves: "The hub serves over IPv6"},
	{name: "storage", on: oldestAndNewest, proves: "Flink's plugins for S3, GCS and Azure do what the fence needs, against MinIO and emulators"},
	{name: "logins", on: oldestAndNewest, proves: "The logins of EKS, GKE and AKS work and are renewed, against mocks"},
	{name: "agent", proves: "One agent carries 300 jobs on a real API server, with a simulated Flink"},
	{name: "slow-writes", proves: "It does so while the API server delays one write in twenty"},

	{name: "versions", on: eachFlink, shards: 2, proves: "Each supported Flink links with our jars, keeps state over edits, and writes to Kafka exactly once"},
	{name: "host-jobs", on: newest, shards: 3, proves: "Jars and Python run, change, roll back, stop and share a Flink"},
	{name: "host-state", on: oldestAndNewest, shards: 4, proves: "SQL and programs keep their state or are refused, and snapshots that are needed stay"},
	{name: "host-faults", on: newest, shards: 2, proves: "Partitions, kills, moves and failovers lose and repeat no row"},
	{name: "host-fence", on: oldestAndNewest, shards: 3, proves: "A run that was failed over commits nothing when it wakes up"},
	{name: "host-kafka", on: oldestAndNewest, shards: 6, proves: "With real Kafka, jobs seek, replay, rest and switch a large state; connectors load"},
	{name: "host-copies", on: oldestAndNewest, shards: 2, proves: "Change capture from real PostgreSQL and MySQL has each change once, or says why not"},
	{name: "host-bucket", on: newest, proves: "A job with the default sizes and its state in MinIO survives edits, kills, a move, a failover and an outage"},
	{name: "host-tuning", on: newest, shards: 3, proves: "Jobs heal and scale, also without the hub"},
	{name: "host-status", on: newest, shards: 3, proves: "The status names rows that do not flow, and alerts fire in a real Prometheus"},
	{name: "host-replicas", on: newest, proves: "No confirmed write is lost when the leading hub is killed or frozen"},
	{name: "host-tutorials", on: newest, proves: "The commands of the tutorials print what the manual shows"},
	{name: "host-oldest", on: oldest, shards: 2, proves: "On the oldest Flink, failures and metrics are read right, Python and a shared Flink run, and checkpoints are found"},
	{name: "host-blind", on: oldestAndNewest, shards: 4, each: "COUNT=15", proves: "In 60 rounds with a damaged file or a drawn option, no stop costs a healthy job its state"},
	// A job meets eight events, and there are six kinds of sources.
	{name: "host-blind-copies", on: newest, shards: 4, each: "COUNT=16", proves: "Copies in PostgreSQL, Paimon and Iceberg equal their table after 64 drawn events"},

	{name: "e2e", calls: []string{"need-tests test-apiserver", "need-docker-flink-tests test-kind"}, limit: kindLimit, proves: "`make e2e` passes"},
	{name: "demo-kind", proves: "`make demo-kind` works, and its clusters pass `cluster check`"},
	{name: "kind-jobs", on: newest, shards: 3, limit: kindLimit, proves: "In Kubernetes, jobs run, change, roll back, scale and stop"},
	{name: "kind-state", on: newest, shards: 2, limit: kindLimit, proves: "In Kubernetes, jobs keep their state over edits and rescales"},
	{name: "kind-faults", on: newest, limit: kindLimit, proves: "In Kubernetes, partitions and kills lose and repeat no row"},
	{name: "kind-moves", on: newest, shards: 2, limit: kindLimit, proves: "Jobs move and fail over between Kubernetes clusters"},
	{name: "kind-fence", on: newest, shards: 2, limit: kindLimit, proves: "The fence holds in Kubernetes, with its marker in S3"},
	{name: "kind-kafka", on: newest, shards: 2, limit: kindLimit, proves: "A job over Kafka survives faults in Kubernetes, and its reservation follows its use"},
	{name: "kind-bucket", on: newest, limit: kindLimit, proves: "The scenarios of `host-bucket` pass in Kubernetes"},
	{name: "kind-cluster", on: newest, shards: 3, limit: kindLimit, proves: "Jobs outlive deleted objects, killed JobManagers and an absent API server"},
	{name: "kind-nodes", on: newest, shards: 2, limit: kindLimit, proves: "Drains, evictions and frozen nodes lose and repeat no row"},
	{name: "kind-install", on: newest, shards: 2, limit: kindLimit, proves: "Helm installs, upgrades and removes the charts, with only the documented rights"},
	{name: "kind-replicas", on: newest, limit: kindLimit, proves: "Helm installs and upgrades replicas of the hub"},
	{name: "kind-fleet", on: newest, limit: kindLimit, proves: "Rollouts and jobs from Git work across clusters"},
	{name: "kind-strict", on: newest, limit: kindLimit, proves: "Jobs run with only IPv6, NetworkPolicies, injected containers and quotas"},
	{name: "kind-memory", on: newest, limit: kindLimit, proves: "A TaskManager of the default size survives 20 minutes with a full cache"},
	{name: "kind-oldest", on: oldest, limit: kindLimit, proves: "On the oldest Flink, high availability, drains, moves and rescales work in Kubernetes"},

	{
		// The signer is large, and each platform compiles all libraries again, so the package grows in steps.
		name: "package", calls: []string{"cosign", "package test-package SYSTEMS=linux ARCH=amd64", "package SYSTEMS=linux", "package test-package"},
		proves: "The archive runs a job, and a published release is verified only by the vendor's key",
	},
	{name: "release", proves: "The short benchmarks of hub and agent run"},
	{name: "flux", limit: time.Hour, proves: "Flux's controllers verify and install the agent's chart from a signed channel, and apply and edit a job; no pod runs"},
	{name: "host-upgrade", on: oldestAndNewest, shards: 2, proves: "Jobs keep running from the last release to this one and back, also in a move, with a database and with a bucket"},
	{name: "soak", calls: []string{"soak SEED=" + seedMark}, limit: 2*time.Hour + shardLimit, proves: "Over two hours of events, each row arrives once, and memory and storage stay level"},
}
