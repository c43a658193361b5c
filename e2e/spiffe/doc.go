// Package spiffe tests a real hub and real agents that take their SVIDs from Workload APIs, over the fake Flink of e2e/sim.
// Sockets need real time, so these tests are not in the simulation. With the tag long they also run against SPIRE.
package spiffe
