package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// supply uploads the jars of some manifests that neither the hub nor the state storages of their jobs have.
func (h *hub) supply(cmd *cobra.Command, docs []document) error {
	for _, file := range h.jarFiles {
		jobs := map[string][]string{} // by tenant
		for _, d := range docs {
			if m := d.Value.GetMetadata(); slices.Contains(file.users, d.Value) {
				jobs[m.GetTenant()] = append(jobs[m.GetTenant()], m.GetName())
			}
		}
		for _, tenant := range slices.Sorted(maps.Keys(jobs)) {
			req := adminv1.PrepareUploadRequest_builder{Tenant: tenant, Sha256: file.checksum, Size: file.size, Jobs: jobs[tenant]}.Build()
			resp, err := h.uploads.PrepareUpload(cmd.Context(), req)
			if err == nil && resp.GetPath() != "" {
				err = h.upload(cmd, file, resp.GetPath())
			}
			if err != nil {
				return h.tooOld(err, "uploads of jars")
			}
		}
	}
	return nil
}

// checkKnowsSecrets refuses manifests with secrets for a hub that would drop those fields without a word.
func (h *hub) checkKnowsSecrets(cmd *cobra.Command, docs []document) error {
	i := slices.IndexFunc(docs, func(d document) bool { return len(wire.SpecFromProto(d.Value.GetSpec()).SecretNames()) > 0 })
	if i < 0 {
		return nil
	}
	req := adminv1.GetSealingKeysRequest_builder{Tenant: docs[i].Value.GetMetadata().GetTenant()}.Build()
	if _, err := h.secrets.GetSealingKeys(cmd.Context(), req); unknownCall(err) {
		return h.tooOld(err, "secrets")
	}
	return nil // the next call says what else is wrong
}

func (h *hub) upload(cmd *cobra.Command, jar *jarFile, path string) error {
	if h.uploader == nil {
		return exitf(ExitError, "%s: this connection cannot upload jars", jar.path)
	}
	file, err := os.Open(jar.path)
	if err != nil {
		return err
	}
	defer file.Close()
	out := cmd.ErrOrStderr()
	bar := &progressBar{from: file, to: out, redraws: terminal(out), name: filepath.Base(jar.path), size: jar.size, drawn: time.Now()}
	req, err := http.NewRequestWithContext(cmd.Context(), http.MethodPut, "https://"+h.server+"/"+strings.TrimPrefix(path, "/"), bar)
	if err != nil {
		return err
	}
	req.ContentLength = jar.size
	req.Header.Set("Expect", "100-continue") // a refusal then arrives before the jar is sent
	began := time.Now()
	resp, err := h.uploader.Do(req)
	if bar.redraws {
		fmt.Fprint(out, eraseLine)
	}
	if err != nil {
		return exitf(ExitUnreachable, "%s was not uploaded, and no job was changed: %v", jar.path, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusNoContent {
		return uploadRefusal(jar.path, resp)
	}
	cmd.PrintErrf("uploaded %s (%s in %s)\n", jar.path, sizeText(jar.size), time.Since(began).Round(100*time.Millisecond))
	return nil
}

func uploadRefusal(path string, resp *http.Response) error {
	var refusal struct{ Code, Message string }
	code := connect.CodeUnknown
	if json.NewDecoder(io.LimitReader(resp.Body, 64<<10)).Decode(&refusal) != nil || code.UnmarshalText([]byte(refusal.Code)) != nil {
		return exitf(ExitError, "%s was not uploaded: the answer is %s. A proxy before the hub may limit the size of requests", path, resp.Status)
	}
	return connect.NewError(code, path+" was not uploaded: "+refusal.Message)
}

func sizeText(bytes int64) string {
	if bytes < 1<<20 {
		return fmt.Sprintf("%dKi", (bytes+1023)>>10)
	}
	return place.Size(bytes)
}

const eraseLine = "\r\x1b[K"

// progressBar shows how much of a file was read: on a terminal as a bar, and in a log as a line every few seconds.
type progressBar struct {
	from       io.Reader
	to         io.Writer
	redraws    bool
	name       string
	size, done int64
	drawn      time.Time
}

// Read implements io.Reader.
func (b *progressBar) Read(p []byte) (int, error) {
	const width = 30
	n, err := b.from.Read(p)
	b.done += int64(n)
	since, full := time.Since(b.drawn), int(min(b.done, b.size)*width/b.size)
	switch {
	case b.redraws && since >= 100*time.Millisecond:
		b.drawn = time.Now()
		fmt.Fprintf(b.to, "%suploading %.25s [%s%s] %s of %s", eraseLine, oneLine(b.name),
			strings.Repeat("=", full), strings.Repeat(" ", width-full), sizeText(b.done), sizeText(b.size))
	case since >= 5*time.Second:
		b.drawn = time.Now()
		fmt.Fprintf(b.to, "uploading %s: %s of %s\n", oneLine(b.name), sizeText(b.done), sizeText(b.size))
	}
	return n, err
}
