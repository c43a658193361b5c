package explain

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const podsLeaveBefore = 15 * time.Second // the end of their grace; the launcher has the same time

const (
	movingOff           = "it is being moved off node %s"
	stopsUnlessReplaced = "it must leave node %s, and its new pods cannot start. The job stops at %s, unless the cluster's owner lets them start"
	movingByHandover    = "%s. Its tasks restart on other pods, since %s"
	unknownNode         = "that was drained"
)

// OfEviction explains that a job leaves a node.
func OfEviction(node string) flink.Explanation { return Own(movingOff, cmp.Or(node, unknownNode)) }

// OfHandover explains why a job leaves a node without a second Flink.
func OfHandover(node, why string) flink.Explanation {
	return Own(movingByHandover, OfEviction(node).Why, why)
}

// OfBlockedEviction explains when a job stops whose new pods cannot start, and who can prevent that.
func OfBlockedEviction(node string, seen flink.Eviction) flink.Explanation {
	e := Own(stopsUnlessReplaced, cmp.Or(node, unknownNode), Clock(seen.Deadline.Add(-podsLeaveBefore)))
	e.Quote = flink.Quote{Text: Bounded(seen.Obstacle)}
	e.Detail += ": " + e.Quote.Text
	return e
}
