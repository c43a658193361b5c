package agenthealth

// FailedStart is why an agent could not start.
type FailedStart struct {
	Cause        Cause
	Text         string // the error; empty if it stays in the cluster
	AgentVersion string
}

// Cause is a word of a fixed set, so each policy lets it pass.
type Cause string

// The causes of a failed start.
const (
	Configuration  Cause = "Configuration"
	Killed         Cause = "Killed"
	Stuck          Cause = "Stuck"
	Forbidden      Cause = "Forbidden"
	NoCRD          Cause = "NoCRD"
	DamagedRecords Cause = "DamagedRecords"
	Disk           Cause = "Disk"
	AddressInUse   Cause = "AddressInUse"
	Other          Cause = "Other"
)

var explanations = map[Cause]string{
	Configuration:  "Its configuration is not valid; its log names the field",
	Killed:         "It was killed or crashed while it started. If it ran out of memory, raise its limit",
	Stuck:          "Its start has taken more than a minute, and it keeps trying; see its log",
	Forbidden:      "The API server refuses its requests; run `waterwheel-agent doctor` in the cluster",
	NoCRD:          "The cluster lacks the CustomResourceDefinition of FlinkJob; upgrade the agent's chart",
	DamagedRecords: "Its records are damaged; move agent.db away and restart it",
	Disk:           "It cannot use its files; check their permissions and the free space",
	AddressInUse:   "Another process listens on its address; stop that process, or change the address",
	Other:          "Its log says why",
}

// ParseCause returns Other for a word that this release does not know.
func ParseCause(word string) Cause {
	if _, known := explanations[Cause(word)]; !known {
		return Other
	}
	return Cause(word)
}

// Explain says what happened to the agent, and what the cluster's owner can do.
func (c Cause) Explain() string { return explanations[c] }
