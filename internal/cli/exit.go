package cli

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// The exit codes, as documented in docs/cli.md.
const (
	ExitOK          = 0
	ExitError       = 1
	ExitUsage       = 2 // also an invalid manifest
	ExitNotFound    = 3
	ExitTimeout     = 4
	ExitConflict    = 5
	ExitUnreachable = 6
	ExitInterrupted = 130
)

// exitError is an error that knows its exit code.
type exitError struct {
	code    int
	text    string   // one line; empty when lines say it all
	bare    []string // lines without "error: " before them: faults of manifests
	details []string // lines that follow the text
	err     error    // what is behind it, if anything
}

func (e *exitError) Error() string {
	return strings.Join(slices.Concat(e.bare, []string{e.text}, e.details), "\n")
}
func (e *exitError) Unwrap() error { return e.err }

func usagef(format string, args ...any) error {
	return &exitError{code: ExitUsage, text: fmt.Sprintf(format, args...)}
}

func exitf(code int, format string, args ...any) error {
	return &exitError{code: code, text: fmt.Sprintf(format, args...)}
}

// report writes an error for people and returns its exit code.
func report(w io.Writer, err error) int {
	switch {
	case err == nil:
		return ExitOK
	case errors.Is(err, context.Canceled) && !isExit(err):
		return ExitInterrupted
	}
	if faults, ok := errors.AsType[manifest.Faults](err); ok {
		fmt.Fprintln(w, asText(faults.Error()))
		return ExitUsage
	}
	e, ok := errors.AsType[*exitError](err)
	if !ok {
		e = &exitError{code: ExitError, text: err.Error()}
	}
	for _, line := range e.bare {
		fmt.Fprintln(w, asText(line))
	}
	if e.text != "" {
		fmt.Fprintln(w, "error: "+oneLine(e.text))
	}
	for _, line := range e.details {
		fmt.Fprintln(w, asText(line))
	}
	return e.code
}

func isExit(err error) bool {
	_, ok := errors.AsType[*exitError](err)
	return ok
}

// oneLine is a text for people on one line, with its control and direction characters written out.
func oneLine(s string) string {
	breaksAsSpaces := strings.ReplaceAll(strings.ReplaceAll(s, "\r\n", " "), "\n", " ")
	return strings.Join(strings.Fields(printable.Line(breaksAsSpaces)), " ")
}

// asText is oneLine for a text that keeps its lines and its indents.
func asText(s string) string { return printable.Lines(s) }

// explain turns an error of a call into one that says what to do.
func (h *hub) explain(ctx context.Context, err error) error {
	if err == nil || isExit(err) {
		return err
	}
	call, ok := errors.AsType[*connect.Error](err)
	if !ok {
		return err
	}
	if !isAnswer(call) && !unknownCall(err) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return h.explainLocal(h.knocked(ctx, call), isUnanswered(err))
	}
	if unknownCall(err) {
		return &exitError{code: ExitError, text: fmt.Sprintf("the hub at %s is too old for this command: upgrade it", h.server), err: err}
	}
	code, text := ExitError, call.Message()
	switch call.Code() {
	case connect.CodeInvalidArgument:
		return invalid(call)
	case connect.CodeNotFound:
		code = ExitNotFound
	case connect.CodeAborted, connect.CodeFailedPrecondition, connect.CodeAlreadyExists:
		code = ExitConflict
	case connect.CodeUnavailable:
		code = ExitUnreachable
	case connect.CodePermissionDenied, connect.CodeUnauthenticated:
		text += fmt.Sprintf(" (context %q)", h.name)
	default: // its text is all there is to say
	}
	if text == "" {
		text = "the hub answered " + call.Code().String() + " without a reason: see the hub's log"
	}
	return &exitError{code: code, text: text, err: err}
}

// isAnswer reports whether an error is what the hub, or a proxy before it, has said of a call. Connect marks each error of a call
// as remote, but only what it has met on the way has a cause. A page in place of an answer is not from the hub.
func isAnswer(call *connect.Error) bool {
	isPage := strings.Contains(call.Error(), ": invalid content-type: ") // Connect's own words
	return call.Unwrap() == nil && !isPage
}

// knocked tries once more to connect where a hub hung up without a word: if it
// does not like the client's certificate, that is lost when a request was already
// under way. (In TLS 1.3 a server looks at it after the client may speak.) Any
// other reason is worth less than err: a call may have gone through a proxy.
func (h *hub) knocked(ctx context.Context, err error) error {
	if h.knock == nil || distrust(err) {
		return err
	}
	if reason := h.knock(ctx); reason != nil && distrust(reason) {
		return reason
	}
	return err
}

// distrust reports whether one end did not take the other for who it should be: that does not pass by itself.
func distrust(err error) bool {
	return errors.Is(err, identity.ErrUntrusted) || unverified(err) || refused(err)
}

// unverified reports whether a server that is known by its host name has no good certificate for it.
func unverified(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}

// refused reports whether the hub, or what stands before it, ended TLS for a reason of its own.
func refused(err error) bool { return strings.Contains(err.Error(), "remote error: tls") }

// explainLocal is for calls that the hub did not answer. One that was sent may have been carried out.
func (h *hub) explainLocal(err error, sent bool) error {
	switch {
	case unverified(err):
		return &exitError{code: ExitError, err: err, text: fmt.Sprintf(
			"cannot verify the server at %s: %s; if the hub has no public certificate there, give its root certificate with --ca, caFile or %s", h.server, root(err), caVariable)}
	case errors.Is(err, identity.ErrUntrusted):
		return &exitError{code: ExitError, err: err, text: fmt.Sprintf(
			"the server at %s is not the hub of context %q: %s; check hub and caFile of the context (waterwheel config get-contexts)", h.server, h.name, root(err))}
	case refused(err):
		return &exitError{code: ExitError, err: err, text: fmt.Sprintf(
			"the hub at %s refused the certificate of context %q (%s): it has expired or is another hub's, or its root was retired; get a new one from the hub's operator (waterwheel admin create NAME)", h.server, h.name, root(err))}
	case sent:
		return &exitError{code: ExitUnreachable, err: err, text: fmt.Sprintf(
			"the hub at %s did not answer (%s): the request may or may not have been carried out; check with waterwheel get before you repeat it",
			h.server, root(err))}
	}
	return &exitError{code: ExitUnreachable, err: err, text: fmt.Sprintf(
		"cannot reach the hub at %s (%s): check that it is running and that context %q is the right one (waterwheel config get-contexts)",
		h.server, root(err), h.name)}
}

// root is the innermost cause in words.
func root(err error) string {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return oneLine(err.Error())
		}
		err = inner
	}
}

// invalid is a refused request, with the faults that the hub named.
func invalid(call *connect.Error) error {
	e := &exitError{code: ExitUsage, text: call.Message(), err: call}
	for _, f := range badFields(call) {
		e.bare = append(e.bare, faultLine(f))
		e.text = ""
	}
	return e
}

func badFields(call *connect.Error) []*adminv1.BadField {
	var out []*adminv1.BadField
	for _, d := range call.Details() {
		m, err := connectproto.UnmarshalErrorDetail(d)
		if err != nil {
			continue // a detail of a newer hub: its message says it in words
		}
		if bad, ok := m.(*adminv1.BadFields); ok {
			out = append(out, bad.GetFields()...)
		}
	}
	return out
}

func faultLine(f *adminv1.BadField) string {
	if f.GetValue() == "" {
		return f.GetField() + ": " + f.GetRemedy()
	}
	return fmt.Sprintf("%s: %q: %s", f.GetField(), f.GetValue(), f.GetRemedy())
}
