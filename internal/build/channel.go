package build

import "fmt"

// CheckChannel refuses a name that is no channel. A channel is a tag of the agent's chart, which a vendor moves from
// release to release.
func CheckChannel(name string) error {
	if name != "early" && name != "stable" {
		return fmt.Errorf("%q: must be early or stable", name)
	}

	return nil
}
