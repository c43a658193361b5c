package flink

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// Position is where the sources of a job stand in one checkpoint. Zero: no checkpoint was read.
type Position struct {
	At       time.Time // when the checkpoint completed
	Digest   string    `json:",omitzero"` // of the sources that save a position: it changes when one of them advances
	Complete bool      `json:",omitzero"` // every source saves one
}

// PositionQuery asks for the Position in a job's newest checkpoint.
type PositionQuery struct {
	Wanted    bool
	Known     time.Time // Position.At of the one that is known already
	Generated bool      // see Spec.GeneratesRows
}

// GeneratesRows reports whether the job's statements have a table of the connector datagen. With random values it saves no
// position, and never sends a row again.
func (s Spec) GeneratesRows() bool {
	return s.SQL != "" && slices.ContainsFunc(readScript(s.SQL).Literals, func(l sql.Literal) bool {
		return l.Name == "connector" && l.Text == "datagen"
	})
}
