package fleet

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// remindEvery is how often a task that still runs is named.
const remindEvery = 20 * time.Second

// teller writes lines with the seconds since it began. It may be used from many goroutines.
type teller struct {
	mu    sync.Mutex
	to    io.Writer // nil for silence
	began time.Time
}

func newTeller(to io.Writer) *teller { return &teller{to: to, began: time.Now()} }

func (p *teller) line(text string) {
	if p.to == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(p.to, "%6.1f s  %s\n", time.Since(p.began).Seconds(), text)
}

// task does something that may take minutes. It names the task while it runs, and says how long it took.
func (p *teller) task(name string, do func() error) error {
	began, ended := time.Now(), make(chan struct{})
	took := func() float64 { return time.Since(began).Seconds() }
	var reminder sync.WaitGroup
	reminder.Go(func() {
		tick := time.NewTicker(remindEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				p.line(fmt.Sprintf("%s: still working after %.0f s", name, took()))
			case <-ended:
				return
			}
		}
	})
	err := do()
	close(ended)
	reminder.Wait()
	if err != nil {
		p.line(fmt.Sprintf("%s: failed after %.1f s", name, took()))
		return err
	}
	p.line(fmt.Sprintf("%s: ready after %.1f s", name, took()))
	return nil
}
