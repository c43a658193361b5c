package dev

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// maxView bounds an agent's view, in bytes.
const maxView = 16 << 20

// worldStatus is what `status -o json` prints.
type worldStatus struct {
	Dir        string          `json:"dir"`
	Context    string          `json:"context"` // for WATERWHEEL_CONFIG
	Supervisor *supervisorView `json:"supervisor"`
	Hub        hubView         `json:"hub"`
	Clusters   []clusterView   `json:"clusters"`
	Kafka      *kafkaView      `json:"kafka,omitempty"`

	up string // the command that brings back what is missing
}

type supervisorView struct {
	PID   int       `json:"pid"`
	Since time.Time `json:"since"`
}

type hubView struct {
	ProcessStatus
	Admin   string `json:"admin"`
	Agents  string `json:"agents"`
	Metrics string `json:"metrics"`
	Ready   bool   `json:"ready"`
}

type kafkaView struct {
	ProcessStatus
	Address string `json:"address"`
}

type clusterView struct {
	Name  string          `json:"name"`
	Agent ProcessStatus   `json:"agent"`
	Relay relayStatus     `json:"relay"`
	View  *agentView      `json:"-"`
	Raw   json.RawMessage `json:"view,omitempty"` // the agent's own word, whole
	Err   string          `json:"viewError,omitempty"`
}

// agentView is what is shown of an agent's own view.
type agentView struct {
	Hub struct {
		State     string    `json:"state"`
		LastHeard time.Time `json:"lastHeard"`
		Error     string    `json:"error"`
	} `json:"hub"`
	MemoryTotal int64     `json:"memoryTotal"`
	MemoryUsed  int64     `json:"memoryUsed"`
	Jobs        []viewJob `json:"jobs"`
}

type viewJob struct {
	Tenant  string `json:"tenant"`
	Name    string `json:"name"`
	Deleted bool   `json:"deleted"`
	Status  struct {
		State   string `json:"state"`
		Run     int32  `json:"run"`
		Message string `json:"message"`
		Flink   struct {
			State        string `json:"state"`
			TasksRunning int32  `json:"tasksRunning"`
			TasksTotal   int32  `json:"tasksTotal"`
		} `json:"flink"`
	} `json:"status"`
}

// status looks at everything at once; what cannot be seen is part of it.
func (d dev) status(ctx context.Context) (worldStatus, error) {
	w, ok, err := d.at.load()
	if err != nil {
		return worldStatus{}, err
	}
	if !ok {
		return worldStatus{}, fmt.Errorf("%s holds no world: create it with `%s`", d.at, d.at.command("up"))
	}
	out := worldStatus{Dir: string(d.at), Context: d.at.context(), Clusters: make([]clusterView, len(w.Clusters)), up: d.at.command("up")}
	s, err := d.at.supervision(ctx)
	switch {
	case err == nil:
		out.Supervisor = &supervisorView{PID: s.PID, Since: s.Since}
	case errors.Is(err, errNoSupervisor):
		if s, err = d.unsupervised(); err != nil {
			return worldStatus{}, err
		}
	default:
		return worldStatus{}, err
	}
	out.Hub = hubView{
		ProcessStatus: s.process(hubName),
		Admin:         address(w.Hub.Admin), Agents: address(w.Hub.Agents), Metrics: address(w.Hub.Metrics),
	}
	if w.Kafka != nil {
		out.Kafka = &kafkaView{ProcessStatus: s.process(kafkaName), Address: address(w.Kafka.Port)}
	}
	var wg sync.WaitGroup
	wg.Go(func() { out.Hub.Ready = ready(ctx, w.Hub.Metrics) })
	for i, c := range w.Clusters {
		out.Clusters[i] = clusterView{Name: c.Name, Agent: s.process(c.process()), Relay: s.relay(c.Name)}
		wg.Go(func() { out.Clusters[i].look(ctx, c) })
	}
	wg.Wait()
	return out, nil
}

// unsupervised is what lives while no supervisor does.
func (d dev) unsupervised() (supervision, error) {
	all, err := findProcesses(string(d.at))
	if err != nil {
		return supervision{}, err
	}
	var s supervision
	for _, f := range all {
		s.Processes = append(s.Processes, ProcessStatus{Name: f.name, State: ProcessRunning, PID: f.pid, Since: f.at})
	}
	return s, nil
}

// look asks an agent for its own view, which it has with the hub gone too.
func (v *clusterView) look(ctx context.Context, c cluster) {
	raw, err := getBounded(ctx, "http://"+address(c.Listen)+"/status")
	if err == nil {
		var view agentView
		if err = json.Unmarshal(raw, &view); err == nil {
			v.View, v.Raw = &view, raw
		}
	}
	if err != nil {
		v.Err = err.Error()
	}
}

func getBounded(ctx context.Context, url string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := direct.Do(req)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer resp.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(resp.Body, maxView))
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("http %d", resp.StatusCode)
	}
	return raw, err
}

// print writes the tables for people.
func (s worldStatus) print(out io.Writer, now time.Time) error {
	fmt.Fprintf(out, "world    %s\n", s.Dir)
	if s.Kafka != nil {
		fmt.Fprintf(out, "kafka    %s\n", s.Kafka.Address)
	}
	if s.Supervisor == nil {
		fmt.Fprintf(out, "no supervisor is running: `%s` starts what is missing\n", s.up)
	}
	fmt.Fprintln(out)
	rows := [][]string{slices.Concat([]string{hubName}, s.Hub.row(now), []string{"", readyWord(s.Hub.Ready), "", ""})}
	for _, c := range s.Clusters {
		rows = append(rows, slices.Concat([]string{agentPrefix + c.Name}, c.Agent.row(now), []string{string(c.Relay.State)}, c.own(now)))
	}
	if s.Kafka != nil {
		rows = append(rows, slices.Concat([]string{kafkaName}, s.Kafka.row(now), []string{"", "", "", ""}))
	}
	if err := cli.Columns(out, []string{"PROCESS", "STATE", "PID", "AGE", "RESTARTS", "RELAY", "HUB", "MEMORY", "JOBS"}, rows); err != nil {
		return err
	}
	return s.printJobs(out)
}

func (s worldStatus) printJobs(out io.Writer) error {
	var rows [][]string
	for _, c := range s.Clusters {
		if c.View == nil {
			continue
		}
		for _, j := range c.View.Jobs {
			st := j.Status
			rows = append(rows, []string{
				j.Tenant + "/" + j.Name, c.Name, st.State, fmt.Sprint(st.Run), st.Flink.State,
				fmt.Sprintf("%d/%d", st.Flink.TasksRunning, st.Flink.TasksTotal), clip(st.Message),
			})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	fmt.Fprintln(out)
	return cli.Columns(out, []string{"JOB", "CLUSTER", "STATE", "RUN", "FLINK", "TASKS", "MESSAGE"}, rows)
}

// row is a process's columns STATE, PID, AGE, RESTARTS.
func (p ProcessStatus) row(now time.Time) []string {
	if p.State == "" {
		return []string{"absent", "", "", ""}
	}
	pid := ""
	if p.PID > 0 {
		pid = fmt.Sprint(p.PID)
	}
	state := string(p.State)
	if p.LastExit != "" && p.State != ProcessRunning {
		state += " (" + clip(p.LastExit) + ")"
	}
	return []string{state, pid, cli.Age(now.Sub(p.Since)), fmt.Sprint(p.Restarts)}
}

// own is the agent's own word on hub, memory and jobs.
func (v clusterView) own(now time.Time) []string {
	if v.View == nil {
		return []string{"?", "?", "?"}
	}
	hub := v.View.Hub.State
	if heard := v.View.Hub.LastHeard; !heard.IsZero() && !strings.EqualFold(hub, "connected") {
		hub += ", heard " + cli.Age(now.Sub(heard)) + " ago"
	}
	memory := cli.Bytes(v.View.MemoryUsed)
	if v.View.MemoryTotal > 0 {
		memory += " of " + cli.Bytes(v.View.MemoryTotal)
	}
	return []string{hub, memory, fmt.Sprint(len(v.View.Jobs))}
}

func readyWord(ready bool) string {
	if ready {
		return "ready"
	}
	return "not ready"
}
