package flink_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestFaultsOfASeek(t *testing.T) {
	for seek, field := range map[flink.Seek]string{
		{To: "oldest", Source: "Orders in"}: "", {To: "2026-12-20"}: "", {To: "a.b-c:0:1,1:0"}: "", {Skips: "orders:0:7,orders:0:9"}: "",
		{}: "to", {To: "newest", Skips: "0:1"}: "to", {To: "2999-01-01"}: "to", {To: "120"}: "to", {To: "0:1,0:2"}: "to", {To: "0:-1"}: "to",
		{Failing: 100}: "", {Failing: 1001}: "failing", {Failing: -1}: "failing", {Failing: 1, Skips: "0:1"}: "failing",
		{Skips: "orders:0:07"}: "skip", {Skips: "0:1", Source: "orders"}: "source", {To: strings.Repeat("0:1,", 3000)}: "seek",
		{Skips: "eu/pay:0:7+20-29,1:3"}: "", {Skips: "none"}: "", {Skips: "none,0:1"}: "", {To: "0:36+,1:5"}: "", {Skips: "0:1" + strings.Repeat("+1234567890123", 999)}: "",
		{Skips: "0:1,none"}: "skip", {Skips: "pay:0:9-7"}: "skip", {Skips: "eu/0:7"}: "skip", {Skips: "pay:0:7+"}: "skip", {Skips: "none,"}: "skip",
		{To: "eu/pay:0:7"}: "to", {To: "0:7+9"}: "to", {Skips: "0:1" + strings.Repeat("+1", 9000)}: "skip",
	} {
		var got string
		for _, fault := range seek.Faults(time.Date(2026, 12, 30, 0, 0, 0, 0, time.UTC)) {
			got += fault.Field
		}
		if got != field {
			t.Errorf("%.80s: the fault is in %q, want %q", seek, got, field)
		}
	}
}

func TestASeekCountsItsRecordsAndStaysShort(t *testing.T) {
	for seek, want := range map[flink.Seek]string{
		{Skips: "eu/pay:0:7+20-29"}:                            "skip eu/pay:0:7+20-29",
		{Skips: "pay:0:20-29,1:1" + strings.Repeat("+77", 40)}: "skip 51 records",
		{Skips: "none,pay:0:1"}:                                "forget its skips, and skip pay:0:1",
		{To: strings.Repeat("0:123456,", 11) + "1:1+"}:         "move its Kafka source to other offsets in 12 partitions",
	} {
		if got := seek.String(); got != want || !seek.NeedsPast() {
			t.Errorf("got %q, want %q, and a spelling that 1.0 does not know", got, want)
		}
	}
	for _, seek := range []flink.Seek{{Skips: "pay:0:7,1:3"}, {To: "2026-12-20T10:00:00+01:00"}, {To: "0:7"}} {
		if seek.NeedsPast() {
			t.Errorf("1.0 can %s", seek)
		}
	}
}
