package notify

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/printable"
)

// The formats of a webhook.
const (
	cloudEvents = "cloudevents"
	slack       = "slack"
)

const (
	typePrefix   = "dev.waterwheel."
	maxSlackText = 3000 // characters of a section
)

// cloudEvent is the structured JSON form of CloudEvents 1.0.
type cloudEvent struct {
	SpecVersion     string    `json:"specversion"`
	ID              string    `json:"id"`
	Source          string    `json:"source"`
	Type            string    `json:"type"`
	Subject         string    `json:"subject,omitempty"`
	Time            time.Time `json:"time"`
	DataContentType string    `json:"datacontenttype"`
	Data            eventData `json:"data"`
}

type eventData struct {
	Title      string   `json:"title"`
	Tenant     string   `json:"tenant"`
	Job        string   `json:"job,omitempty"`
	Cluster    string   `json:"cluster,omitempty"`
	From       string   `json:"from,omitempty"`
	By         string   `json:"by,omitempty"`
	Generation int32    `json:"generation,omitempty"`
	Reason     string   `json:"reason,omitempty"`
	Message    string   `json:"message,omitempty"`
	More       int      `json:"more,omitempty"`
	Others     []string `json:"others,omitempty"`
}

// encode is the request's body for an event. hub is the hub's trust domain.
func encode(w store.Webhook, e store.Event, hub string) (body []byte, contentType string, err error) {
	if w.Format == slack {
		body, err = json.Marshal(slackMessage(w.Tenant, e))

		return body, "application/json", err
	}
	c := cloudEvent{
		SpecVersion: "1.0", ID: e.ID, Source: "waterwheel://" + hub + "/tenants/" + w.Tenant, Type: typePrefix + e.Type,
		Subject: e.Credential, Time: e.At.UTC(), DataContentType: "application/json",
		Data: eventData{
			Title: title(w.Tenant, e), Tenant: w.Tenant, Job: e.Job, Cluster: e.Cluster, From: e.From, By: e.By,
			Generation: e.Generation, Reason: e.Reason, Message: e.Message, More: e.More, Others: e.Others,
		},
	}
	if e.Job != "" {
		c.Subject = "job/" + e.Job
	} else if e.Cluster != "" {
		c.Subject = "cluster/" + e.Cluster
	}
	body, err = json.Marshal(c)

	return body, "application/cloudevents+json; charset=utf-8", err
}

// title is one sentence about an event. Of what users wrote it has only names, which have no character with a meaning in Slack.
func title(tenant string, e store.Event) string {
	job := "Job " + tenant + "/" + e.Job
	switch e.Type {
	case failoverWaiting:
		return fmt.Sprintf("%s needs a person: its automatic failover from %s waits", job, e.Cluster)
	case failoverStarted:
		return fmt.Sprintf("%s fails over from %s to %s", job, e.From, e.Cluster)
	case failoverBlocked:
		return fmt.Sprintf("%s needs a person: its failover from %s to %s is blocked", job, e.From, e.Cluster)
	case failoverCompleted:
		return fmt.Sprintf("%s has failed over from %s to %s", job, e.From, e.Cluster)
	case jobRolledBack:
		return fmt.Sprintf("%s is rolled back to generation %d", job, e.Generation)
	case jobStopped:
		return fmt.Sprintf("%s needs a person: it has stopped in %s", job, e.Cluster)
	case jobFinding:
		return job + " needs a person: it loses rows or writes none, or soon will"
	case jobAttention:
		return fmt.Sprintf("%s needs a person: %s", job, e.Reason)
	case jobSlot:
		return job + " needs a person: PostgreSQL keeps its log for a replication slot that the job does not read"
	case clusterLost:
		return fmt.Sprintf("Cluster %s is lost", e.Cluster)
	case clusterBack:
		return fmt.Sprintf("Cluster %s is back", e.Cluster)
	case tokenExpiring, hubCredentialExpiring:
		return fmt.Sprintf("Credential %s expires soon", e.Credential)
	case rolloutStarted:
		return "A rollout restarts jobs of tenant " + tenant
	case rolloutHalted:
		return "A rollout with jobs of tenant " + tenant + " is halted"
	case rolloutFinished:
		return fmt.Sprintf("A rollout with jobs of tenant %s is %s", tenant, strings.ToLower(e.Reason))
	}

	return "Test of a Waterwheel webhook of tenant " + tenant
}

var slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func slackText(text string) string { return slackEscaper.Replace(printable.Lines(text)) }

// slackMessage puts all texts into plain_text, in which Slack makes no mention, link or formatting.
func slackMessage(tenant string, e store.Event) map[string]any {
	head, by, more := title(tenant, e), "", ""
	switch e.By {
	case "":
	case byHub, byAgent:
		by = "Automatic, by the " + e.By
	default:
		by = "By " + e.By
	}
	if e.More > 0 {
		head += fmt.Sprintf(" (and %d more)", e.More)
		more = "Also: " + strings.Join(e.Others, ", ")
		if e.More > len(e.Others) {
			more += ", …"
		}
	}
	var blocks []any
	for _, text := range []string{head, cmp.Or(e.Message, e.Reason), by, more} {
		if text != "" {
			plain := map[string]any{"type": "plain_text", "emoji": false, "text": cut(slackText(text), maxSlackText)}
			blocks = append(blocks, map[string]any{"type": "section", "text": plain})
		}
	}

	return map[string]any{"text": slackText(head), "blocks": blocks, "mrkdwn": false, "unfurl_links": false, "unfurl_media": false}
}
