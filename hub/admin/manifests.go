package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	manifests "github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Limits of a manifest as text.
const (
	maxManifestBytes  = 256 << 10
	maxManifestLines  = 10_000
	maxManifestValues = 5000    // the parser takes time with the square of the keys
	smallManifest     = 8 << 10 // bytes
	maxFaults         = 100
)

// The texts of a Manifest.
const (
	inYAML = "yaml"
	inSQL  = "sql"
)

// GetManifest implements ManifestService.
func (s *service) GetManifest(ctx context.Context, req *adminv1.GetManifestRequest) (*adminv1.GetManifestResponse, error) {
	have, err := s.jobNamed(ctx, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	j, m := wire.Declared(have), adminv1.Manifest_builder{Generation: new(have.GetMetadata().GetGeneration())}
	j.GetMetadata().ClearGeneration()
	if req.GetSeparateSql() {
		m.Sql = j.GetSpec().GetSql()
		j.GetSpec().SetSql("")
	}
	m.Yaml = string(manifests.YAML(j))

	return adminv1.GetManifestResponse_builder{Manifest: m.Build()}.Build(), nil
}

// PreviewManifest implements ManifestService.
func (s *service) PreviewManifest(ctx context.Context, req *adminv1.PreviewManifestRequest) (*adminv1.PreviewManifestResponse, error) {
	var preview *adminv1.PreviewJobResponse
	var connectors []string
	m, faults, err := s.withManifest(ctx, req.GetTenant(), req.GetManifest(), func(j *flinkv1.Job) (err error) {
		if len(j.GetSpec().GetSql()) <= flink.MaxSpecBytes {
			connectors = wire.SpecFromProto(j.GetSpec()).WithMissingConnectors()
		}
		preview, err = s.previewIfPermitted(ctx, j)

		return err
	})
	if err != nil {
		return nil, err
	}

	return adminv1.PreviewManifestResponse_builder{
		Faults: faults, Tenant: m.GetTenant(), Name: m.GetName(), Preview: preview, Connectors: connectors,
	}.Build(), nil
}

// CheckManifest implements ManifestService.
func (s *service) CheckManifest(ctx context.Context, req *adminv1.CheckManifestRequest) (*adminv1.CheckManifestResponse, error) {
	var checked *adminv1.CheckJobResponse
	m, faults, err := s.withManifest(ctx, req.GetTenant(), req.GetManifest(), func(j *flinkv1.Job) (err error) {
		check := adminv1.CheckJobRequest_builder{Job: j, AnyJob: req.GetAnyJob()}.Build()
		if err = s.permit(adminv1connect.JobServiceCheckJobProcedure, callerIn(ctx), check); err == nil {
			checked, err = s.CheckJob(ctx, check)
		}

		return err
	})
	if err != nil {
		return nil, err
	}

	return adminv1.CheckManifestResponse_builder{Faults: faults, Tenant: m.GetTenant(), Name: m.GetName(), Id: checked.GetId()}.Build(), nil
}

// ApplyManifest implements ManifestService.
func (s *service) ApplyManifest(ctx context.Context, req *adminv1.ApplyManifestRequest) (*adminv1.ApplyManifestResponse, error) {
	var applied *adminv1.ApplyJobResponse
	_, faults, err := s.withManifest(ctx, req.GetTenant(), req.GetManifest(), func(j *flinkv1.Job) (err error) {
		applied, err = s.applyIfPermitted(ctx, adminv1.ApplyJobRequest_builder{Job: j}.Build())

		return err
	})
	if err != nil {
		return nil, err
	}

	return adminv1.ApplyManifestResponse_builder{Faults: faults, Applied: applied}.Build(), nil
}

// withManifest reads a manifest and calls do with its job. A text with faults is only previewed, so that one answer has all faults.
func (s *service) withManifest(ctx context.Context, tenant string, m *adminv1.Manifest, do func(*flinkv1.Job) error,
) (*flinkv1.Metadata, []*adminv1.ManifestFault, error) {
	doc, unread, err := s.readInTurn(ctx, tenant, m)
	if err != nil {
		return nil, nil, err
	}
	unread = unread[:min(len(unread), maxFaults)]
	var faults []*adminv1.ManifestFault
	for _, f := range unread {
		faults = append(faults, adminv1.ManifestFault_builder{Source: inYAML, Line: clamp(f.Line), Column: clamp(f.Col), Message: shortenValues(f.Text)}.Build())
	}
	switch {
	case len(unread) == 0:
		err = do(doc.Value)
	case doc.Value != nil:
		_, err = s.previewIfPermitted(ctx, doc.Value)
	}
	if err != nil && s.wireError(err).Code() == connect.CodeInvalidArgument {
		refusal := refusalToProto(s.wireError(err))
		for _, f := range refusal.GetFields() {
			if line, col := doc.Place(f.GetField()); !unread.Cause(f.GetField(), line, col) {
				faults = append(faults, placed(doc, f))
			}
		}
		if len(faults) == 0 {
			faults = append(faults, adminv1.ManifestFault_builder{Source: inYAML, Message: refusal.GetMessage()}.Build())
		}
	} else if err != nil && len(faults) == 0 {
		return nil, nil, err
	}
	slices.SortStableFunc(faults, func(a, b *adminv1.ManifestFault) int {
		return cmp.Or(cmp.Compare(b.GetSource(), a.GetSource()), cmp.Compare(a.GetLine(), b.GetLine()), cmp.Compare(a.GetColumn(), b.GetColumn()))
	})

	return doc.Value.GetMetadata(), faults[:min(len(faults), maxFaults)], nil
}

func (s *service) readInTurn(ctx context.Context, tenant string, m *adminv1.Manifest) (doc manifests.Document[*flinkv1.Job], _ manifests.Faults, _ error) {
	if len(m.GetYaml()) > smallManifest {
		select {
		case s.parsing <- struct{}{}:
			defer func() { <-s.parsing }()
		case <-ctx.Done():
			return doc, nil, ctx.Err()
		}
	}
	doc, faults := readManifest(tenant, m)

	return doc, faults, nil
}

// readManifest is the job of a manifest, as far as it can be read.
func readManifest(tenant string, m *adminv1.Manifest) (doc manifests.Document[*flinkv1.Job], faults manifests.Faults) {
	if n := len(m.GetYaml()); n > maxManifestBytes {
		return doc, manifests.Faults{{Text: fmt.Sprintf("the text has %d bytes, must be at most %d", n, maxManifestBytes)}}
	}
	if n := strings.Count(m.GetYaml(), "\n"); n > maxManifestLines {
		return doc, manifests.Faults{{Text: fmt.Sprintf("the text has %d lines, must have at most %d", n, maxManifestLines)}}
	}
	docs, err := manifests.Form[*flinkv1.Job]{
		APIVersion: wire.APIVersion, Kind: wire.KindJob, Ignored: []string{"status"}, New: func() *flinkv1.Job { return new(flinkv1.Job) },
		MaxValues: maxManifestValues,
	}.Read(inYAML, []byte(m.GetYaml()))
	faults, _ = errors.AsType[manifests.Faults](err)
	switch {
	case len(docs) > 1:
		return doc, append(faults, &manifests.Fault{Line: docs[1].Line, Col: 1, Text: "a second job begins here: send one job at a time"})
	case len(docs) == 0 && len(faults) == 0:
		return doc, manifests.Faults{{Text: "the text has no job: begin with apiVersion: " + wire.APIVersion}}
	case len(docs) == 0:
		return doc, faults
	}
	doc = docs[0]
	j := doc.Value
	j.SetMetadata(cmp.Or(j.GetMetadata(), new(flinkv1.Metadata)))
	j.SetSpec(cmp.Or(j.GetSpec(), new(flinkv1.JobSpec)))
	j.GetMetadata().SetTenant(orDefault(cmp.Or(j.GetMetadata().GetTenant(), tenant)))
	if m.HasGeneration() {
		j.GetMetadata().SetGeneration(m.GetGeneration())
	}
	if m.GetSql() != "" && j.GetSpec().GetSql() != "" {
		line, col := doc.Place("spec.sql")
		faults = append(faults, &manifests.Fault{Line: line, Col: col, Text: "spec.sql: the statements are given twice: remove this field"})
	} else if m.GetSql() != "" {
		j.GetSpec().SetSql(m.GetSql())
		doc.Include("spec.sql", inSQL)
	}

	return doc, faults
}

// inProgram is the place in a program with which a remedy begins.
var inProgram = regexp.MustCompile(`^line ([0-9]+)(?:, column ([0-9]+))?: `)

// placed is a fault of a field with its place in the text.
func placed(doc manifests.Document[*flinkv1.Job], bad *adminv1.BadField) *adminv1.ManifestFault {
	f := flink.Fault{Field: bad.GetField(), Value: bad.GetValue(), Remedy: bad.GetRemedy()}
	source := inYAML
	line, col := doc.Place(f.Field)
	at := inProgram.FindStringSubmatch(f.Remedy)
	if file, before, indent, ok := doc.Text(f.Field); ok && at != nil {
		line, _ = strconv.Atoi(at[1])
		col, _ = strconv.Atoi(at[2])
		source, line, col, f.Remedy = file, before+line, indent+max(col, 1), f.Remedy[len(at[0]):]
	} else if file == inSQL {
		source, line, col = inSQL, 0, 0
	}

	return adminv1.ManifestFault_builder{
		Source: source, Line: clamp(line), Column: clamp(col), Field: shortenValue(f.Field), Message: shortenValues(f.String()),
	}.Build()
}
