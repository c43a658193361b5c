// Package launchersource gathers the sources from which the agent's two jars are built.
package launchersource
