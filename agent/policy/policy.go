package policy

import "github.com/waterwheel-io/waterwheel/internal/policy"

// Any as an entry of a list allows everything.
const Any = policy.Any

type (
	// Lists are the owner's settings. A nil list allows everything, an empty one only what the cluster itself provides.
	Lists = policy.Lists
	// Policy is the owner's lists for the jobs of one tenant. It implements flink.Policy.
	Policy = policy.Policy
)
