package sim_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// spellings are the forms in which a file could hold a key.
func spellings(file []byte) []string {
	raw, all := file, []string{strings.TrimSpace(string(file))}
	if key, err := identity.DecodeKey(file); err == nil {
		block, _ := pem.Decode(file)
		raw, _ = key.Bytes()
		all = append(all, base64.StdEncoding.EncodeToString(block.Bytes), base64.StdEncoding.EncodeToString(file))
	}
	return append(all, string(raw), hex.EncodeToString(raw), base64.StdEncoding.EncodeToString(raw))
}

func TestPrivateKeysStayWhereTheyWereCreated(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		read, admin := s.watchHub(), filepath.Join(s.t.TempDir(), "ada")
		if out, code := s.run("admin create ada --out %s", admin); code != 0 {
			s.t.Fatal(out)
		}
		atHub := read()
		agent := filepath.Join(s.world.Dir, "north", "identity")
		for _, name := range []string{filepath.Join(agent, "agent.key"), filepath.Join(agent, "enrolment.key"), filepath.Join(admin, "key.pem")} {
			key, err := os.ReadFile(name)
			s.must(err)
			for place, text := range atHub {
				if has(text, key) {
					s.t.Errorf("the hub's %s has %s", place, name)
				}
			}
		}

		keys, err := hub.ExportKeys(filepath.Join(s.world.Dir, "hub"))
		s.must(err)
		private := 0
		for block, rest := pem.Decode(keys); block != nil; block, rest = pem.Decode(rest) {
			if strings.HasSuffix(block.Type, "PRIVATE KEY") {
				private++
				if has(atHub["backup"], block.Bytes) || has(atHub["log"], block.Bytes) {
					s.t.Errorf("the backup or the log has the %s", block.Type)
				}
			}
		}
		if private != 2 {
			s.t.Errorf("looked for %d keys of the hub, want 2", private)
		}
	})
}

func has(text string, key []byte) bool {
	for _, spelling := range spellings(key) {
		if strings.Contains(text, spelling) {
			return true
		}
	}
	return false
}
