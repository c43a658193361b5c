package soak

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

const keys = 2

func row(n, count int64) string { return fmt.Sprintf("%d,%d,%s,0", n, count, digestOf(n%keys)) }

func TestAccountWantsExactlyTheRowsOwed(t *testing.T) {
	for name, c := range map[string]struct {
		read []int64
		rows []string
		want string
	}{
		"each row once, in any order": {[]int64{0, 1, 2}, []string{row(2, 2), row(1, 1), row(0, 1)}, ""},
		"a lost row":                  {[]int64{0, 1, 2}, []string{row(0, 1), row(2, 2)}, "missing: 1, of the records 1 to 1"},
		"a lost last row":             {[]int64{0, 1}, []string{row(0, 1)}, "missing: 1"},
		"a row written twice":         {[]int64{0, 1}, []string{row(0, 1), row(1, 1), row(0, 1)}, "not owed"},
		"a record read twice":         {[]int64{0, 2}, []string{row(0, 1), row(0, 2)}, "not owed"},
		"a lost count":                {[]int64{0, 2}, []string{row(0, 1), row(2, 1)}, "wrong count: want 2"},
		"the text of another key":     {[]int64{0}, []string{"0,1," + digestOf(1) + ",0"}, "wrong digest"},
		"another version":             {[]int64{0}, []string{"0,1," + digestOf(0) + ",1"}, "wrong version"},
		"a torn row":                  {[]int64{0}, []string{"0,1,"}, "is not n,count"},
		"a row with more fields":      {[]int64{0}, []string{row(0, 1) + ",7"}, "is not n,count"},
		"a seek back":                 {[]int64{0, 2, 2}, []string{row(0, 1), row(2, 2), row(2, 3)}, ""},
		"a seek back, too far":        {[]int64{0, 2, 2}, []string{row(0, 1), row(2, 2), row(0, 3)}, "not owed"},
		"a seek back, ignored":        {[]int64{0, 2, 2}, []string{row(0, 1), row(2, 2)}, "missing: 1"},
		"a skip":                      {[]int64{0, 4}, []string{row(0, 1), row(4, 2)}, ""},
		"a skip, ignored":             {[]int64{0, 4}, []string{row(0, 1), row(2, 2)}, "not owed"},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewAccount(keys)
			for _, n := range c.read {
				a.Expect(n)
			}
			var err error
			for _, r := range c.rows {
				err = cmp.Or(err, a.Receive(r))
			}
			err = cmp.Or(err, a.Missing(5))
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestAccountForgetsRowsThatHaveArrived(t *testing.T) {
	a := NewAccount(keys)
	for n := range int64(100) {
		a.Expect(n)
		if err := cmp.Or(a.Missing(n), a.Receive(row(n, n/keys+1))); err != nil {
			t.Fatal(err)
		}
	}
	if len(a.owed) > 0 || a.Arrived() != 100 {
		t.Errorf("it keeps %d of %d rows", len(a.owed), a.Arrived())
	}
}
