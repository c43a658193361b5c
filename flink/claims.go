package flink

import "slices"

// Bounds of claims.
const (
	MaxClaims     = 256     // of one job
	MaxClaimCount = 1 << 16 // numbers of one claim; a longer range counts from its beginning
)

// Claim is what one source uses alone on a server: a name, such as that of a replication slot, or a range of numbers.
//
// Address, Server and Process are marks. Each is a digest of one way to tell the server and of the name, plus the first number.
// So two claims meet where their marks are less than a count apart, and no mark shows a value. 0: the mark is not known.
type Claim struct {
	Option  string `json:",omitempty"` // of the connector, that chooses it
	Count   int64  `json:",omitzero"`
	Address int64  `json:",omitzero"` // by host and port, as the source spells them
	Server  int64  `json:",omitzero"` // by the id that the server keeps at a restart; a copy of its files has it too
	Process int64  `json:",omitzero"` // by an id that no other server has, and that a restart can change
	Name    int64  `json:",omitzero"` // a digest of the name alone

	// These two are known only while the claim is asked for.
	Exists   bool   `json:"-"` // the server has the name already
	Operator string `json:"-"`
}

// Continues reports whether a claim asks for nothing but what an earlier one had.
func (c Claim) Continues(earlier Claim) bool {
	isSame := func(a, b int64) bool { return a != 0 && a == b }
	if c.Server != 0 && earlier.Server != 0 {
		return c.Server == earlier.Server && c.Count <= earlier.Count
	}
	return isSame(c.Address, earlier.Address) && c.Count <= earlier.Count
}

// Claims are those of a job or a run. A nil pointer means that they are not known. Its value is never changed.
type Claims struct {
	All []Claim `json:",omitempty"`
}

// List is empty for claims that are not known.
func (c *Claims) List() []Claim {
	if c == nil {
		return nil
	}
	return c.All
}

// Equal tells claims that are not known from none.
func (c *Claims) Equal(other *Claims) bool {
	return (c == nil) == (other == nil) && slices.Equal(c.List(), other.List())
}

// After returns the claims as they are saved. One whose server has not answered keeps the server's ids from an earlier claim.
func (c *Claims) After(earlier *Claims) *Claims {
	saved := &Claims{}
	for _, claim := range c.List() {
		claim.Exists, claim.Operator = false, ""
		i := slices.IndexFunc(earlier.List(), func(old Claim) bool { return old.Address == claim.Address })
		if claim.Server == 0 && i >= 0 {
			claim.Server, claim.Process = earlier.All[i].Server, earlier.All[i].Process
		}
		saved.All = append(saved.All, claim)
	}
	return saved
}

// With adds later claims, which come first and replace those that they repeat.
func (c *Claims) With(later *Claims) *Claims {
	if later == nil {
		return c
	}
	both := later.After(c)
	for _, old := range c.List() {
		if len(both.All) < MaxClaims && !slices.ContainsFunc(both.All, old.Continues) {
			both.All = append(both.All, old)
		}
	}
	return both
}

// ClaimOccasion is why the claims of a program are asked for. Empty: they are not, and the program starts at once.
type ClaimOccasion string

// The occasions.
const (
	ClaimAtFirstStart ClaimOccasion = "FirstStart" // the job has never run, so it can wait for the hub
	ClaimAtStart      ClaimOccasion = "Start"      // a new version starts while the job is down
	ClaimAtEdit       ClaimOccasion = "Edit"       // a new version is checked beside the old run
	ClaimAtTrial      ClaimOccasion = "Trial"      // a spec is only checked, so it takes nothing
)

// OpenClaimsError answers a submission that asked for claims. The job starts at the next submission that does not ask.
type OpenClaimsError struct{ Claims Claims }

// Error implements error.
func (*OpenClaimsError) Error() string { return "the job waits for its claims" }

// ClaimRival is another job that has what a job claims.
type ClaimRival struct {
	Claim int    // the index of the claim that was asked for
	Job   string // empty: the asking job's tenant may not know it
}
