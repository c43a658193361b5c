// Package host gives each test its own `waterwheel dev` environment: a hub, two agents and Flink as processes of this
// machine. It needs no root, and kills only processes of that environment.
package host
