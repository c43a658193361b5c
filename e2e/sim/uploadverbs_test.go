package sim_test

import (
	"io"
	"net/http"
	"strings"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// Once a job has an uploaded jar, each verb that changes its program uploads another one.
var uploadVerbs = []verb{
	{2, func(s *scenario) { s.deployUpload(pick(s, sim.Works, sim.Works, s.badProgram())) }},
	{1, func(s *scenario) { s.deployUpload(sim.Works); s.waitAMoment(); s.leave() }},
}

func useUpload(spec *flink.Spec) { spec.Jar.URI = "upload://clicks.jar" }

func (s *scenario) deployUpload(class string) {
	s.edit(func(spec *flink.Spec) { useUpload(spec); s.setProgram(spec, class) })
}

// buildJar gives the version of a spec a jar of its own, if its jar is an uploaded one.
func (s *scenario) buildJar(spec *flink.Spec) {
	if strings.HasPrefix(spec.Jar.URI, "upload://") {
		built := jarOf(version(*spec))
		built.asProgram(spec)
		s.jars[built.checksum()] = built
	}
}

// uploadJar does what the command line does for spec.jar.file: it sends the jar only if the hub asks for it.
func (s *scenario) uploadJar(job string, spec flink.Spec) {
	content, isBuilt := s.jars[spec.Jar.SHA256]
	if !isBuilt {
		return
	}
	client, web := s.world.As("")
	prepare := adminv1.PrepareUploadRequest_builder{Tenant: "default", Sha256: spec.Jar.SHA256, Size: int64(len(content)), Jobs: []string{job}}
	place, err := adminv1connect.NewUploadServiceClient(client).PrepareUpload(s.t.Context(), prepare.Build())
	if s.must(err); place.GetPath() == "" {
		return
	}
	s.log("  The user uploads the jar of %s.", version(spec))
	url := "https://admins.test/" + strings.TrimPrefix(place.GetPath(), "/")
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPut, url, strings.NewReader(string(content)))
	s.must(err)
	resp, err := web.Do(req)
	s.must(err)
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusNoContent {
		s.breaks(wayOut, "the upload is refused: %s: %s", resp.Status, body)
	}
}
