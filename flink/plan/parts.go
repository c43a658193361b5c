package plan

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// The steps build their sentences from these parts.
var (
	quoting                = explain.Quoting
	naming                 = explain.Naming
	ofCause                = explain.OfCause
	ledBy                  = explain.LedBy
	followedBy             = explain.FollowedBy
	advising               = explain.Advising
	advisingAnySnapshot    = explain.AdvisingAnySnapshot
	advisingSnapshot       = explain.AdvisingSnapshot
	withoutEarlierSnapshot = explain.WithoutEarlierSnapshot
	joinWords              = explain.Join
	exit                   = explain.Exit
	explained              = explain.WithLack
	lastWords              = explain.LastWords
	bytes                  = explain.Bytes
	clock                  = explain.Clock
	when                   = explain.When
	brief                  = explain.Brief
	bounded                = explain.Bounded
	clipped                = explain.Clipped
	age                    = explain.Age
	kindOfSnapshot         = explain.KindOfSnapshot
	times                  = report.Times
)

// ownWords is a function, so that vet checks its formats.
func ownWords(format string, args ...any) flink.Explanation { return explain.Own(format, args...) }
