package inspect

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

const (
	pageLines    = 2000 // of a log in the UI
	refreshEvery = 3000 // milliseconds between the UI's requests; each crosses the hub
)

type page struct {
	status      int
	contentType string
	body        []byte
}

func (in *Inspector) page(ctx context.Context, j job, asked string, send sender) error {
	p, err := in.get(ctx, j, asked)
	if err != nil {
		return err
	}
	head := agentv1.PageHead_builder{Status: int32(min(p.status, 999)), ContentType: printable.Line(p.contentType)}
	if err := send(agentv1.AnswerRequest_builder{Page: head.Build()}); err != nil {
		return err
	}
	for data := range slices.Chunk(p.body, maxData) {
		if err := send(agentv1.AnswerRequest_builder{Data: data}); err != nil {
			return err
		}
	}
	return nil
}

func (in *Inspector) get(ctx context.Context, j job, asked string) (p page, err error) {
	k, path, query := allow(asked)
	r := in.current(j)
	switch {
	case k == refused:
		return p, refusal{agentv1.FailureKind_FAILURE_KIND_PATH, fmt.Sprintf("%.200q is not among the read-only pages of Flink that the agent gives", asked)}
	case (k == records || k == output) && in.cfg.NoLogs != "":
		return p, refuse("%s", in.cfg.NoLogs)
	case !r.JobManager.Exists() || r.Endpoint == "":
		return p, refuse("the job's Flink is not running: see `waterwheel why %s`, or `waterwheel logs %[1]s --previous`", j.name)
	}
	m, err := in.maskOf(ctx, j, flinkOf(r))
	if err != nil {
		return p, err
	}
	if k == output {
		return in.output(ctx, j, flinkOf(r), path, m)
	}
	if p.status, p.contentType, p.body, err = in.cfg.Page(ctx, r.Endpoint, path+query); err != nil {
		return p, fmt.Errorf("the JobManager of run %s gave no page: %w", r.Run, err)
	}
	if k != file || p.status != http.StatusOK {
		p.body = masked(p.body, m, path == "/config")
	}
	return p, nil
}

// output is the end of a log. Flink's own answer would be the whole file, and in a pod there is no file.
func (in *Inspector) output(ctx context.Context, j job, run flink.Run, path string, m mask) (page, error) {
	all, err := in.logsOf(ctx, j)
	if err != nil {
		return page{}, err
	}
	words := strings.Split(path, "/")
	logs := only(processes(all, run), func(l joblog.Log) bool {
		return words[1] == "jobmanager" && l.TaskManager == 0 || words[1] == "taskmanagers" && l.ID == words[2]
	})
	if len(logs) == 0 {
		return page{}, refuse("the job's Flink has no such process")
	}
	p := page{status: http.StatusOK, contentType: "text/plain; charset=utf-8"}
	err = reading{tail: pageLines, mask: m, emit: func(lines []byte) error {
		if p.body = append(p.body, lines...); len(p.body) > feed.MaxPage/2 {
			p.body = joblog.WithoutFirstLine(p.body[feed.MaxPage/8:])
		}
		return in.pace.WaitN(ctx, len(lines))
	}}.one(ctx, logs[0])
	return p, err
}

// masked is an answer of Flink without secrets. In the UI's settings it also hides the buttons that would change something.
func masked(body []byte, m mask, settings bool) []byte {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	if decoder.Decode(&value) != nil {
		return []byte(m(string(body)))
	}
	if all, ok := value.(map[string]any); ok && settings {
		all["refresh-interval"] = refreshEvery
		all["features"] = map[string]any{"web-submit": false, "web-cancel": false, "web-rescale": false, "web-history": false}
	}
	body, _ = json.Marshal(maskedValue(value, m)) //nolint:errchkjson // it was decoded from JSON
	return body
}

// maskedValue masks each text by itself, as it reads without JSON's escapes, and whole values that have the name of a secret.
func maskedValue(value any, m mask) any {
	switch v := value.(type) {
	case string:
		return m(v)
	case []any:
		for i := range v {
			v[i] = maskedValue(v[i], m)
		}
	case map[string]any:
		option, _ := v["key"].(string) // options come as {"key": …, "value": …}
		for name, field := range v {
			_, text := field.(string)
			if text && (secret.IsName(name) || name == "value" && secret.IsName(option)) {
				v[name] = secret.Masked
			} else {
				v[name] = maskedValue(field, m)
			}
		}
	}
	return value
}
