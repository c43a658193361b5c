package kind

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// removeAtInterrupt ends the process at a signal, but first calls remove: clusters outlive it, and would starve later tests.
func removeAtInterrupt(remove func() error) {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM)
	go func() {
		<-interrupts
		signal.Stop(interrupts)        // a second one ends it at once
		signal.Ignore(syscall.SIGPIPE) // the reader of the output has got the signal too
		if err := remove(); err != nil {
			fmt.Fprintf(os.Stderr, "%v; run `make clean-e2e`\n", err)
		}
		os.Exit(1)
	}()
}
