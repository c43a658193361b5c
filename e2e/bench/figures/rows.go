package figures

import "fmt"

// What the hub is compared with.
const (
	Etcd = "etcd"
	NATS = "nats"
)

// Peers are all of them.
var Peers = []string{Etcd, NATS}

// Row is one line of the table. Its metric is what all systems report it by.
type Row struct {
	Metric string
	Title  string
	Unit   string
	Rate   bool // more is better
}

// Rows are the lines of the table, with two for each number of jobs that a hub starts with.
func Rows(agents int, starts []int) []Row {
	rows := []Row{
		{Metric: "change p50", Title: "one change → received by its agent, p50", Unit: "ms"},
		{Metric: "statuses change p99", Title: "one change beside 10,000 statuses per second, p99", Unit: "ms"},
		{Metric: "writers rate", Title: "changes per second, 256 writers", Unit: "/s", Rate: true},
		{Metric: "resume time", Title: "10 of 1,000 jobs changed: back in sync", Unit: "ms"},
		{Metric: "resume bytes", Title: "the same, on the wire", Unit: "KB"},
		{Metric: "restart time", Title: "killed → all " + number(float64(agents)) + " agents in sync", Unit: "s"},
	}
	for _, jobs := range starts {
		rows = append(rows,
			Row{Metric: fmt.Sprint("start ", jobs), Title: "start with " + number(float64(jobs)) + " jobs", Unit: "s"},
			Row{Metric: fmt.Sprint("start ", jobs, " memory"), Title: "memory after it", Unit: "MB"})
	}
	return rows
}
