package flink_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

var sum = strings.Repeat("0aF9", 16)

func TestBadAddressesOfJarsAreNamed(t *testing.T) {
	lib := func(uri, sum string) flink.Jar {
		return flink.Jar{URI: "file:///a.jar", Libraries: []flink.Library{{URI: "file:///b.jar"}, {URI: uri, SHA256: sum}}}
	}
	for name, c := range map[string]struct {
		jar  flink.Jar
		says string // empty: it is right
	}{
		"server":           {flink.Jar{URI: "https://repo.example.org/a-1.0.jar", SHA256: sum}, ""},
		"no ending":        {flink.Jar{URI: "http://repo.example.org/get?id=4&type=jar", SHA256: sum}, ""},
		"token elsewhere":  {flink.Jar{URI: "https://ci:$(REPO_TOKEN)@repo.example.org/a.jar", SHA256: sum}, ""},
		"bucket":           {flink.Jar{URI: "s3://jars/team/a.jar", SHA256: sum}, ""},
		"example":          {flink.Jar{URI: "local:///opt/flink/examples/streaming/StateMachineExample.jar"}, ""},
		"libraries":        {lib("local:///opt/flink/opt/b.jar", ""), ""},
		"no sum":           {lib("s3://jars/a.jar", ""), "spec.jar.libraries[1].sha256: is required"},
		"short sum":        {flink.Jar{URI: "s3://jars/a.jar", SHA256: "abc"}, `spec.jar.sha256: "abc": must be 64`},
		"sum of a file":    {flink.Jar{URI: "file:///a.jar", SHA256: sum}, "is for jars that are downloaded"},
		"no path":          {flink.Jar{URI: "https://repo.example.org/", SHA256: sum}, "must have a host or bucket, and a path"},
		"password":         {flink.Jar{URI: "https://ci:hunter2@repo.example.org/a.jar", SHA256: sum}, "looks like a URL with a password"},
		"token":            {flink.Jar{URI: "https://repo.example.org/a.jar?token=hunter2", SHA256: sum}, "looks like"},
		"in the clear":     {flink.Jar{URI: "http://ci:$(REPO_TOKEN)@repo.example.org/a.jar", SHA256: sum}, "can have a user only with https"},
		"other scheme":     {flink.Jar{URI: "ftp://repo.example.org/a.jar", SHA256: sum}, "spec.jar.uri"},
		"elsewhere":        {lib("local:///app/a.jar", ""), ""},
		"climbs":           {lib("local:///opt/flink/lib/../conf/a.jar", ""), "spec.jar.libraries[1].uri"},
		"library is empty": {lib("", ""), "spec.jar.libraries[1].uri: is required"},
	} {
		t.Run(name, func(t *testing.T) {
			got := flink.Validate("team-a", "clicks", nil, flink.Spec{Cluster: "eu-1", FlinkVersion: "2.3", Jar: c.jar})
			if c.says == "" && len(got) > 0 || c.says != "" && (len(got) == 0 || !strings.Contains(got[0].String()+got[len(got)-1].String(), c.says)) {
				t.Errorf("%v, want %q", got, c.says)
			}
			for _, f := range got {
				if strings.Contains(f.String(), "hunter2") {
					t.Errorf("a secret is repeated: %v", f)
				}
			}
		})
	}
}

func TestAJobManagerIsToldOfTheJarsThatAreNotBesideIt(t *testing.T) {
	at := func(int) (string, error) { return "/lib/b.jar", nil }
	for want, j := range map[string]flink.Jar{
		"": {URI: "file:///a.jar"},
		`{"program":{"uri":"s3://jars/a.jar","sha256":"` + strings.ToLower(sum) + `"}}`: {URI: "s3://jars/a.jar", SHA256: sum},
		`{"libraries":[{"uri":"/lib/b.jar"}]}`:                                          {URI: "file:///a.jar", Libraries: []flink.Library{{URI: "file:///b.jar"}}},
	} {
		if got, err := flink.JarsText(j, at); got != want || err != nil {
			t.Errorf("%s, %v, want %s", got, err, want)
		}
	}
}
