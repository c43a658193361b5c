package feed

import "time"

// The one table of limits that both ends of the stream hold to.
const (
	// ProtocolVersion is major * 1000 + minor. The major must be the same at both ends.
	ProtocolVersion int32 = 1000

	// LooksAgain is the feature of an agent that looks again at a row which it refused, and of a hub that sends it once more.
	LooksAgain uint64 = 1
	// Fallbacks is the feature of an agent that takes earlier versions of a job from its order.
	Fallbacks uint64 = 2
	// IgnoresSpelling is the feature of an agent that restarts no job for comments, layout or other units of the same amounts.
	IgnoresSpelling uint64 = 4
	// Offers is the feature of an agent that offers its rows to a hub which has lost changes.
	Offers uint64 = 8
	// Heartbeats is the feature of a hub with replicas, which sends a Tock each HeartbeatEvery, and of an agent that then looks for
	// the next leader within seconds.
	Heartbeats uint64 = 64
	// Calls is the feature of an agent that answers calls for logs and pages of Flink, if only with a refusal.
	Calls uint64 = 128
	// Fences is the feature of an agent whose runs can watch another term in the state storage, and fence it.
	Fences uint64 = 256
	// SeparateChecks is the feature of an agent that checks a spec for a job which is new or does not run.
	SeparateChecks uint64 = 512
	// Failures is the feature of an agent that reports the failures of its jobs.
	Failures uint64 = 1024
	// RescalesInPlace is the feature of an agent that can change the parallelism of a job inside its run.
	RescalesInPlace uint64 = 2048
	// Uploads is the feature of an agent that fetches uploaded jars from the hub.
	Uploads uint64 = 4096
	// Rollouts is the feature of an agent that keeps the image of each version, and knows planned restarts.
	Rollouts uint64 = 8192
	// Replays is the feature of an agent that can replay the sources of SQL.
	Replays uint64 = 16384
	// Histories is the feature of an agent that carries out each intent of a job's history once.
	Histories uint64 = 32768
	// Rehearsals is the feature of an agent that reports the steps of a rehearsal, and deletes its state.
	Rehearsals uint64 = 1 << 20
	// PlainExports is the feature of an agent that exports a snapshot for plain Flink in the Flink of a separate check.
	PlainExports uint64 = 1 << 21
	// Seeks is the feature of an agent that can move a Kafka source, and skip its records.
	Seeks uint64 = 1 << 22
	// RehearsalFiles is the feature of an agent whose SQL runner can open the files of a checkpoint for a rehearsal.
	RehearsalFiles uint64 = 1 << 23
	// InputPasts is the feature of an agent whose jobs remember their skips, and know the source of a place.
	InputPasts uint64 = 1 << 26
	// KeepsHeads is the feature of an agent whose stateless versions start empty beside the state that their job arrives with.
	KeepsHeads uint64 = 1 << 27
	// LeavesOutUnused is the feature of an agent whose jobs leave out the declarations of spec.sqlFiles that they do not use.
	LeavesOutUnused uint64 = 1 << 28

	FrameTarget = 64 << 10  // bytes of rows that a Delta is filled up to
	MaxMessage  = 512 << 10 // bytes of any message; a longer one ends the stream
	MaxUnacked  = 1 << 20   // bytes of Deltas that may wait for their ack
	MaxSpec     = 256 << 10 // bytes of one spec

	MaxClusterReport = 128 << 10 // bytes of a ClusterReport that has the owner's policy

	HeartbeatEvery = time.Second

	TickEvery = 30 * time.Second
	DeadAfter = 3 // Ticks without a sign of the other end

	PingEvery       = 30 * time.Second // the agent's HTTP/2 pings
	PingTimeout     = 10 * time.Second
	PingMinInterval = 15 * time.Second // what the hub tolerates

	ReconnectMin = 500 * time.Millisecond // bounds of the agent's back-off between two streams
	ReconnectMax = 60 * time.Second

	StreamWindow = 128 << 10 // static flow control windows, at both ends
	ConnWindow   = 256 << 10
)
