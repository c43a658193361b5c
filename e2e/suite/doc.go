// Package suite has the scenarios on real Flink. Each has its own jobs and runs alone:
//
//	go test -tags e2e      ./e2e/suite -v -run 'TestMove$'                 on this host
//	go test -tags e2e,kind ./e2e/suite -v -run 'TestMove$' -timeout 1h     in kind clusters
//
// -flink chooses the Flink version, -short leaves out repetitions, and -seed and -rounds vary the random tests.
//
// With -keep, one cluster has hub, agent and jobs, and stays until make clean-e2e. Each run empties it, and installs its own
// checkout. Moves then need -second. Scenarios that freeze the whole cluster would stop the hub too, so run them without -keep.
//
// With -strict, the cluster has all of these, and -without ipv6,quota leaves some out:
//
//	ipv6       only IPv6. Kafka and -second do not work with it
//	policies   enforced NetworkPolicies. The kernel needs the iptables target NFQUEUE
//	injection  another container in each pod of a job
//	quota      a quota and a LimitRange
//	label      a policy that requires a label
//	grace      flink.evictionGraceSeconds: 120
package suite
