package cli

import (
	"encoding/binary"
	"strings"
	"testing"
)

func TestALinuxOnlyCommandSaysSoWithAnyArguments(t *testing.T) {
	for _, line := range []string{"dev", "dev up --clusters 3", "dev --help"} {
		root := New("test", LinuxOnly("dev", "Run"))
		var said strings.Builder
		root.SetErr(&said)
		if code := execute(t.Context(), root, strings.Fields(line)); code != 1 || !strings.Contains(said.String(), "`waterwheel dev` needs Linux") {
			t.Errorf("%s: exit code %d, %s", line, code, said.String())
		}
	}
}

func TestWindowsHasColourOnlyInNewerTerminals(t *testing.T) {
	for variable, want := range map[string]bool{"PATH": false, "WT_SESSION": true, "TERM_PROGRAM": true} {
		env := map[string]string{variable: "x"}
		if got := showsColour("windows", func(name string) string { return env[name] }); got != want {
			t.Errorf("with %s: %t", variable, got)
		}
	}
}

func TestTheHelmCommandForWindowsIsOneLine(t *testing.T) {
	if got := (invitation{windows: true, chart: "c", namespace: "n"}).helm(); strings.ContainsAny(strings.TrimSpace(got), "\\\n") {
		t.Error(got)
	}
}

func TestContextsAreReadAsPowerShellSavesThem(t *testing.T) {
	var data []byte
	for _, r := range "\ufeffcontexts:\r\n- name: prod\r\n  caData: |\r\n    A\r\n    B\r\n" {
		data = binary.LittleEndian.AppendUint16(data, uint16(r))
	}
	var c Config
	if err := c.read(data); err != nil || len(c.Contexts) != 1 || c.Contexts[0].CAData != "A\nB\n" {
		t.Errorf("%+v, %v", c, err)
	}
}
