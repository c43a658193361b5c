// Package report turns the facts about a job into what people and programs are told: conditions, reason, severity, remedies and
// the sentence. The API, webhooks, metrics and the console all show its result.
//
// It is pure. It reads no sentence, so wording never changes a result, and it never mixes a job's own text into a headline.
package report
