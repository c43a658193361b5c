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
	KeyGroups flink.KeyGroupMismatch `json:"keyGroups"`

	Lost []struct {
		Name  string `json:"name"`
		UID   string `json:"uid"`
		Bytes int64  `json:"bytes"`
	} `json:"lost"`
	Unknown   string       `json:"unknown"`
	Change    changeAnswer `json:"change"`
	FromNowOn []string     `json:"fromNowOn"`
	Replay    replayAnswer `json:"replay"`
}

// compared reads which state a program could not take, or why that is not known. Then the restore tells.
func (c *Client) compared(ctx context.Context, text string) flink.Graph {
	var a lostAnswer
	if err := json.Unmarshal([]byte(text), &a); err != nil || a.Unknown != "" {
		c.log.InfoContext(ctx, "the state of the job was not compared with the new program", "why", a.Unknown, "err", err)
		return flink.Graph{Unread: failure.OneLine(a.Unknown)}
	}
	graph := flink.Graph{FromNowOn: listed(a.FromNowOn), Replay: a.Replay.offer(), KeyGroups: a.KeyGroups}
	for _, l := range a.Lost[:min(len(a.Lost), maxLost)] {
		graph.Lost = append(graph.Lost, flink.LostState{Name: failure.OneLine(l.Name), UID: failure.OneLine(l.UID), Bytes: l.Bytes})
	}
	if len(graph.Lost) > 0 && flink.IsChangeID(a.Change.ID) {
		graph.Change, graph.Accepted = a.Change.refused(), failure.OneLine(a.Change.Accepted)
		graph.Replay.Accepted = graph.Replay.Accepted || graph.Accepted == flink.StateReplay
		graph.Change.Replay, graph.Change.ReplayLoses, graph.Change.ReplayNotes = graph.Replay.Offered, failure.OneLine(a.Replay.Loses), graph.Replay.Notes
	} else if a.Replay.Loses != "" && !a.Replay.Accepted {
		graph.Replay.Obstacle = failure.OneLine(fmt.Sprintf("A replay needs --lose-history %s. %s", flink.ShellWord(a.Replay.Loses), graph.Replay.Notes))
	}
	return graph
}

// report reads what a check says of each statement or operator. An older launcher says nothing. unproven counts the lines
// with the verdict "not known:", or "not checked" as older runners say.
func report(text string) (all string, unproven int) {
	var a struct {
		Statements []string `json:"statements"`
	}
	if json.Unmarshal([]byte(text), &a) != nil {
		return "", 0
	}
	for _, line := range a.Statements {
		isOfTablesSystem := strings.HasPrefix(line, "not known: line ") // such as a topic that does not exist yet: it holds no state
		if strings.Contains(line, "not known:") && !isOfTablesSystem || strings.HasPrefix(line, "not checked") {
			unproven++
		}
	}
	var lines strings.Builder
	for i, line := range a.Statements {
		if lines.Len() > flink.MaxReport-2*failure.MaxMessage {
			fmt.Fprintf(&lines, "and %d more\n", len(a.Statements)-i)
			break
		}
		fmt.Fprintln(&lines, failure.OneLine(line))
	}
	return lines.String(), unproven
}
