package flinkrest

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// maxLost is how many operators are named whose state a program would lose.
const maxLost = 10

// lostAnswer is what State.java says of a snapshot and a program.
type lostAnswer struct {
	Lost []struct {
		Name  string `json:"name"`
		UID   string `json:"uid"`
		Bytes int64  `json:"bytes"`
	} `json:"lost"`
	Unknown string `json:"unknown"`
}

// lost reads which state a program could not take, or why that is not known. Then the restore tells.
func (c *Client) lost(ctx context.Context, text string) (lost []flink.LostState, unread string) {
	var a lostAnswer
	if err := json.Unmarshal([]byte(text), &a); err != nil || a.Unknown != "" {
		c.log.InfoContext(ctx, "the state of the job was not compared with the new program", "why", a.Unknown, "err", err)
		return nil, failure.OneLine(a.Unknown)
	}
	var all []flink.LostState
	for _, l := range a.Lost[:min(len(a.Lost), maxLost)] {
		all = append(all, flink.LostState{Name: failure.OneLine(l.Name), UID: failure.OneLine(l.UID), Bytes: l.Bytes})
	}
	return all, ""
}

// report reads what the runner of SQL says of each statement. That of an older agent says nothing.
func report(text string) string {
	var a struct {
		Statements []string `json:"statements"`
	}
	if json.Unmarshal([]byte(text), &a) != nil {
		return ""
	}
	var lines strings.Builder
	for i, line := range a.Statements {
		if lines.Len() > flink.MaxReport-2*failure.MaxMessage {
			fmt.Fprintf(&lines, "and %d more\n", len(a.Statements)-i)
			break
		}
		fmt.Fprintln(&lines, failure.OneLine(line))
	}
	return lines.String()
}
