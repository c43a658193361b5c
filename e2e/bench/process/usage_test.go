package process

import (
	"os"
	"testing"
)

func TestThisProcessHoldsMemoryAndHasRun(t *testing.T) {
	if rss, spent := RSS(os.Getpid()), Spent(); rss == 0 || spent == 0 {
		t.Errorf("%d bytes, %s", rss, spent)
	}
}
