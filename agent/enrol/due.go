package enrol

import (
	"fmt"
	"time"
)

// duty is what an agent has to do next for its membership.
type duty string

const (
	rest     duty = "rest"     // all is well, or nothing can be done before a person does something
	joining  duty = "join"     // trade the token
	renewing duty = "renew"    // ask on the strength of the SVID
	proving  duty = "reattest" // ask on the strength of the enrolment key
)

// again is after how long a refusal to reattest is put to the test once more: the hub may have been another one, such as
// one restored from a backup that is older than this cluster.
const again = time.Hour

// situation is all that the next duty depends on.
type situation struct {
	member   bool // has, or had, an SVID
	notAfter time.Time
	renewAt  time.Time
	outdated bool      // the hub no longer accepts it, though it has not expired
	token    bool      // there is one that was not refused; looked for only where it may be needed
	refused  time.Time // when the hub last refused to reattest; zero: it did not
}

// ended tells that there was an SVID, and is none any more.
func (s situation) ended(now time.Time) bool {
	return s.member && (s.outdated || !now.Before(s.notAfter))
}

// due decides. A token is a person's word, and comes before what the agent can do by itself.
func due(s situation, now time.Time) duty {
	switch {
	case s.token:
		return joining
	case s.member && !s.ended(now):
		if now.Before(s.renewAt) {
			return rest
		}

		return renewing
	case s.member && (s.refused.IsZero() || now.Sub(s.refused) >= again):
		return proving
	default:
		return rest
	}
}

// inviteAgain is what a person has to do when nothing else helps.
func inviteAgain(s *svid, why string, token Token) string {
	return fmt.Sprintf("%s and the hub refused a new one (%s). "+
		"Run `waterwheel cluster invite %s` and put the new token into %s. Jobs keep running",
		s.end(), why, s.cluster, token)
}
