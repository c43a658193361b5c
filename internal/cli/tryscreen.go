package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/waterwheel-io/waterwheel/internal/rows"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// tryLinesEvery is how often a try tells its progress where it cannot draw over it.
const tryLinesEvery = 10 * time.Second

// tryScreen shows the progress of a try on standard error. On a terminal, that is its tables, drawn over the last ones.
type tryScreen struct {
	options tryOptions
	out     io.Writer
	drawn   int // lines
	toldAt  time.Time
}

func newTryScreen(cmd *cobra.Command, o tryOptions) *tryScreen {
	return &tryScreen{options: o, out: cmd.ErrOrStderr()}
}

func (s *tryScreen) update(p *flinkv1.TryProgress) error {
	tables, err := s.options.tablesOf(p)
	if err != nil || p.GetEnd() != "" {
		return err
	}
	if width, height := s.size(); width > 0 {
		s.draw(p.GetWaiting(), tables, width, height)
		return nil
	}
	if p.GetWaiting() != "" {
		fmt.Fprintln(s.out, oneLine(p.GetWaiting())+" …")
		s.toldAt = time.Now()
	} else if time.Since(s.toldAt) > tryLinesEvery {
		for _, t := range tables {
			fmt.Fprintln(s.out, headingOf(t))
		}
		s.toldAt = time.Now()
	}
	return nil
}

func isTerminal(out io.Writer) bool {
	file, ok := out.(*os.File)
	return ok && atTerminal(file)
}

// size is zero if the output is no terminal.
func (s *tryScreen) size() (width, height int) {
	if file, ok := s.out.(*os.File); ok && terminal(file) {
		width, height, _ = term.GetSize(int(file.Fd()))
	}
	return width, height
}

// draw stays within the terminal: a line that wraps or scrolls away could not be cleared.
func (s *tryScreen) draw(waiting string, tables []*flinkv1.TriedTable, width, height int) {
	const linesAroundRows = 3
	text := oneLine(waiting) + " …"
	if len(tables) > 0 {
		text = tablesText(tables, max((height-2)/len(tables)-linesAroundRows, 1)) + "The statements run. Ctrl-C ends the try."
	}
	lines := strings.Split(text, "\n")
	lines = lines[:min(len(lines), max(height-1, 1))]
	for i, line := range lines {
		lines[i] = rows.Shorten(line, width-1)
	}
	fmt.Fprintln(s.out, s.erasure()+strings.Join(lines, "\n"))
	s.drawn = len(lines)
}

func (s *tryScreen) clear() {
	fmt.Fprint(s.out, s.erasure())
	s.drawn = 0
}

func (s *tryScreen) erasure() string {
	if s.drawn == 0 {
		return ""
	}
	return fmt.Sprintf("\r\x1b[%dA\x1b[J", s.drawn)
}
