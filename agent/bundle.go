package agent

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/waterwheel-io/waterwheel/agent/doctor"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

const bundleReadme = `waterwheel-agent %s, %s/%s, %s

doctor.txt    what waterwheel-agent doctor found
config.json   the agent's configuration
status.json   its connection, and the status of each job
metrics.txt   its metrics

It has no keys, tokens, specs, Secrets or logs. Values that look like credentials, and those of environment variables, are ***.
A failure's text can quote a record, unless jobs.failureTexts is class or none. Read the files before you hand them over.
`

const maxBundlePart = 64 << 20

// WriteBundle writes a gzipped tar archive with what support needs to know of an agent.
func WriteBundle(ctx context.Context, w io.Writer, cfg Config, version string, found []doctor.Finding) error {
	var findings bytes.Buffer
	var tree any
	text, err := yaml.Marshal(cfg)
	if err = errors.Join(err, yaml.Unmarshal(text, &tree), doctor.Write(&findings, found)); err != nil {
		return fmt.Errorf("write the bundle: %w", err)
	}
	now := time.Now().UTC()
	zipped := gzip.NewWriter(w)
	archive := tar.NewWriter(zipped)
	for _, file := range [][2]string{
		{"README.txt", fmt.Sprintf(bundleReadme, version, runtime.GOOS, runtime.GOARCH, now.Format(time.RFC3339))},
		{"doctor.txt", secret.Mask(findings.String())},
		{"config.json", maskedJSON(tree)},
		{"status.json", bundledStatus(ctx, cfg)},
		{"metrics.txt", bundledMetrics(ctx, cfg)},
	} {
		err = cmp.Or(err, archive.WriteHeader(&tar.Header{Name: "waterwheel-bundle/" + file[0], Mode: 0o600, Size: int64(len(file[1])), ModTime: now}))
		_, failed := io.WriteString(archive, file[1])
		err = cmp.Or(err, failed)
	}
	return cmp.Or(err, archive.Close(), zipped.Close())
}

// noAgentAnswers stands in a bundle for what only a running agent knows.
const noAgentAnswers = "No active agent answers here. In Kubernetes, make the bundle in the pod that holds the Lease."

func bundledStatus(ctx context.Context, cfg Config) string {
	view, ok := askRunningAgent(ctx, cfg)
	if !ok {
		return maskedJSON(noAgentAnswers)
	}
	for i, job := range view.Jobs {
		var words struct {
			State     string `json:"state"`
			Situation string `json:"situation"`
		}
		if cfg.Jobs.keepsTexts() {
			_ = json.Unmarshal(job.Status, &words) // what cannot be read stays empty
			view.Jobs[i].Status = json.RawMessage(maskedJSON(words))
		}
	}
	var tree any
	text, _ := json.Marshal(view) //nolint:errchkjson // it came from JSON
	_ = json.Unmarshal(text, &tree)
	return maskedJSON(tree)
}

func bundledMetrics(ctx context.Context, cfg Config) string {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+cfg.Listen+"/metrics", http.NoBody)
	if _, isOurs := askRunningAgent(ctx, cfg); err != nil || !isOurs {
		return noAgentAnswers
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req) // straight to loopback
	if err != nil {
		return noAgentAnswers
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxBundlePart)) // a part is better than none
	return string(text)
}

func maskedJSON(tree any) string {
	text, _ := json.MarshalIndent(maskedTree("", tree), "", "  ") //nolint:errchkjson // it has only maps, lists and plain values
	return string(text) + "\n"
}

// maskedTree masks by the name of a key, and by the form of a value.
func maskedTree(key string, tree any) any {
	switch v := tree.(type) {
	case map[string]any:
		_, isVariable := v["name"]
		for name, below := range v {
			if v[name] = maskedTree(name, below); isVariable && name == "value" {
				v[name] = "***"
			}
		}
	case []any:
		before := ""
		for i, below := range v {
			arg, _ := below.(string)
			if v[i] = maskedTree(key, below); secret.AfterFlag(before, arg) {
				v[i] = "***"
			}
			before = arg
		}
	case string:
		if v != "" && secret.IsName(key) && !strings.HasPrefix(v, "$(") {
			return "***"
		}
		return secret.Mask(v)
	}
	return tree
}
