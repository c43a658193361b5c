package cli

import (
	"context"
	"iter"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/protobuf/proto"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// What one call may hold: a hub refuses more.
const (
	jobsTogether  = 500
	bytesTogether = 448 << 10
)

// answer is what the hub says to one manifest.
type answer struct {
	*adminv1.ApplyJobResponse
	err error
}

// answers applies manifests and gives an answer for each, in order. It sends many in one call, and one after the other what a hub
// cannot take together. Nothing more is sent once nobody asks for the next answer.
func (h *hub) answers(ctx context.Context, docs []document) iter.Seq2[document, answer] {
	return func(yield func(document, answer) bool) {
		for next := range portions(docs) {
			together := h.applyTogether(ctx, next)
			for i, d := range next {
				var a answer
				if together == nil {
					a.ApplyJobResponse, a.err = h.apply(ctx, d)
				} else {
					a = together[i]
				}
				if !yield(d, a) {
					return
				}
			}
		}
	}
}

// portions cuts manifests into what one call may hold.
func portions(docs []document) iter.Seq[[]document] {
	return func(yield func([]document) bool) {
		start, size := 0, 0
		for i, d := range docs {
			n := proto.Size(d.Value)
			if i > start && (i-start == jobsTogether || size+n > bytesTogether) {
				if !yield(docs[start:i]) {
					return
				}
				start, size = i, 0
			}
			size += n
		}
		if start < len(docs) {
			yield(docs[start:])
		}
	}
}

// applyTogether sends manifests in one call; nil: they have to be sent one by one, which also tells what is wrong.
func (h *hub) applyTogether(ctx context.Context, docs []document) []answer {
	if len(docs) == 1 {
		return nil
	}
	jobs := make([]*flinkv1.Job, len(docs))
	for i, d := range docs {
		jobs[i] = d.Value
	}
	resp, err := h.jobs.ApplyJobs(ctx, adminv1.ApplyJobsRequest_builder{Jobs: jobs}.Build())
	if err != nil || len(resp.GetAnswers()) != len(docs) {
		return nil
	}
	out := make([]answer, len(docs))
	for i, a := range resp.GetAnswers() {
		out[i].ApplyJobResponse = a.GetApplied()
		if r := a.GetRefusal(); r != nil {
			out[i].err = h.refusedManifest(ctx, docs[i], refusalOf(r))
		}
	}
	return out
}

// refusalOf is the error that a call for the job alone would have ended with.
func refusalOf(r *adminv1.Refusal) error {
	code := connect.CodeUnknown
	_ = code.UnmarshalText([]byte(r.GetCode())) // one of a newer hub stays unknown; its message says it in words
	e := connect.NewError(code, r.GetMessage())
	if len(r.GetFields()) == 0 {
		return e
	}
	detail, err := connectproto.NewErrorDetail(adminv1.BadFields_builder{Fields: r.GetFields()}.Build())
	if err != nil {
		return e
	}
	return e.WithDetail(detail)
}
