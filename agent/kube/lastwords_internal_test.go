package kube

import "testing"

// A JobManager of Flink 2.3 wrote these lines when its RPC did not start in time. They come in either order.
const (
	rpcTimedOut = `Could not start cluster entrypoint StandaloneSessionClusterEntrypoint.
org.apache.flink.runtime.entrypoint.ClusterEntrypointException: Failed to initialize the cluster entrypoint StandaloneSessionClusterEntrypoint.
	... suppressed 3 lines
Caused by: java.util.concurrent.TimeoutException: Futures timed out after [1 millisecond]
	... 12 more
`
	rpcLostItsClasses = `FATAL: Thread 'flink-pekko.actor.internal-dispatcher-8' produced an uncaught exception. Stopping the process...
java.lang.NoClassDefFoundError: org/apache/pekko/actor/dungeon/FaultHandling$$anonfun$handleNonFatalOrInterruptedException$1
	... suppressed 10 lines
Caused by: java.lang.ClassNotFoundException: org.apache.pekko.actor.dungeon.FaultHandling$$anonfun$handleNonFatalOrInterruptedException$1
	... 10 more
`
)

// A missing class would mean that the job's jar does not fit, and that no further start can help.
func TestClassesThatFlinkLosesAtItsEndAreNotItsLastWords(t *testing.T) {
	const (
		timeout = "java.util.concurrent.TimeoutException: Futures timed out after [1 millisecond]"
		ofAJar  = "java.lang.ClassNotFoundException: com.example.Reporter"
	)
	for _, c := range []struct{ message, want string }{
		{rpcTimedOut + rpcLostItsClasses, timeout},
		{rpcLostItsClasses + rpcTimedOut, timeout},
		{rpcLostItsClasses, "FATAL: Thread 'flink-pekko.actor.internal-dispatcher-8' produced an uncaught exception. Stopping the process..."},
		{ofAJar + "\n" + rpcLostItsClasses, ofAJar},
	} {
		if got := lastWords(c.message); got != c.want {
			t.Errorf("the last words are %q, want %q, of\n%s", got, c.want, c.message)
		}
	}
}
