package kafka

import (
	"fmt"
	"testing"
)

func TestAnswersFindEachFault(t *testing.T) {
	a := newAnswers(2, 6)
	add := func(readID, id, touched int, digest string) {
		a.add(fmt.Appendf(nil, `{"id":%d,"nth":3,"readId":%d,"touched":%d,"digest":%q}`, id, readID, touched, digest))
	}
	add(2, 0, 3, digestOf(0))
	add(2, 0, 3, digestOf(0)) // twice
	add(2, 1, 2, digestOf(1)) // an update is lost
	add(2, 2, 4, digestOf(2)) // an update counts twice
	add(2, 3, 3, digestOf(4)) // the value of another key
	add(1, 4, 3, digestOf(4)) // of an earlier read
	add(2, 6, 3, digestOf(6)) // no such key
	if want := (Report{Sent: 6, Missing: 2, Duplicate: 1, Wrong: 4}); a.Report != want {
		t.Errorf("got %s, want %s", a.Report, want)
	}
}
