package policy_test

import (
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

func of(lists policy.Lists) policy.Policy {
	return policy.Policy{Lists: lists, Source: "chart", OwnImages: []string{"flink:2.3-java17"}, OwnRoot: "s3://own/state", Tenant: "acme"}
}

// each checks the texts that an entry allows, and those that it refuses.
func each(t *testing.T, cases map[string][2]string, check func(entry, text string) error) {
	t.Helper()
	for entry, texts := range cases {
		for i, list := range texts {
			for text := range strings.FieldsSeq(list) {
				if err := check(entry, text); (err == nil) != (i == 0) {
					t.Errorf("with %q, %q: %v", entry, text, err)
				}
			}
		}
	}
}

func TestImages(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("a", 64)
	each(t, map[string][2]string{
		"registry.example.org": {
			"registry.example.org/flink Registry.Example.org/a/b:1 registry.example.org/flink" + digest + " flink:2.3-java17 docker.io/library/flink:2.3-java17",
			"registry.example.org.example.net/flink registry.example.org:5000/flink example.net/registry.example.org/flink registry.example.org flink:2.3 flink:2.3-java17" + digest,
		},
		"registry.example.org/team": {
			"registry.example.org/team:1 registry.example.org/team/flink:2",
			"registry.example.org/team2/flink registry.example.org/team/../other/flink registry.example.org/team//x registry.example.org/Team/x",
		},
		"localhost:5000": {"localhost:5000/flink", "localhost/flink"},
		"registry:5000/": {"registry:5000/flink", "registry:5000"},
		"flink":          {"flink flink:1.20 library/flink:2 index.docker.io/library/flink", "flink/other flinkx example.org/flink"},
		"apache/":        {"apache/flink:2 docker.io/apache/flink", "apache apache2/flink"},
		"flink:1.20":     {"docker.io/flink:1.20", "flink flink:1.20.1 flink:1.20" + digest},
		"flink" + digest: {"flink" + digest + " flink:any" + digest, "flink"},
		policy.Any:       {"anything", ""},
	}, func(entry, image string) error {
		lists := policy.Lists{Images: []string{entry}}
		if err := lists.Validate(); err != nil {
			t.Error(err)
		}
		return of(lists).CheckSpec(flink.Spec{Image: image})
	})
}

func TestJars(t *testing.T) {
	each(t, map[string][2]string{
		"https://repo.example.org/flink/": {
			"https://repo.example.org/flink/a.jar https://REPO.example.org:443/flink//b/a.jar?t=$(TOKEN) https://me:$(TOKEN)@repo.example.org/flink/a.jar " +
				"https://$(USER):$(TOKEN)@repo.example.org/flink/$(VERSION).jar local:///opt/flink/usrlib/a.jar",
			"http://repo.example.org/flink/a.jar https://repo.example.org/flink2/a.jar https://repo.example.org.example.net/flink/a.jar " +
				"https://repo.example.org@example.net/flink/a.jar https://repo.example.org/flink/../a.jar https://repo.example.org/flink/%2e%2e/a.jar " +
				"https://repo.example.org/flink/%252e%252e/a.jar https://repo.example.org/flink/..;/a.jar https://example.net#@repo.example.org/flink/a.jar " +
				`https://example.net\@repo.example.org/flink/a.jar https://repo.example.org/flink/$(TOKEN).jar https://repo.example.org/flink/$(UP)/a.jar ` +
				"https://$(HOST)@repo.example.org/flink/a.jar file:///tmp/a.jar local:///tmp/a.jar local:///opt/flink/../a.jar org.example:a:1",
		},
		"s3://jars":                    {"s3://jars/a.jar s3a://jars/b/a.jar", "s3://jars2/a.jar gs://jars/a.jar"},
		"abfs://jars@acme.example.org": {"abfs://jars@acme.example.org/a.jar", "abfs://other@acme.example.org/a.jar"},
		"file:///srv/jars":             {"file:///srv/jars/a.jar local:///srv/jars/a.jar", "file:///srv/a.jar file://host/srv/jars/a.jar"},
		"maven:org.example":            {"org.example:a:1 maven:org.example.sub:b:jar:2", "org.examples:a:1 org:example:1"},
		"maven:org.example:a":          {"org.example:a:1", "org.example:ab:1 org.example.a:b:1"},
		"maven:org.example:a:1.2":      {"org.example:a:1.2 org.example:a:1.2:all", "org.example:a:1.2.1"},
	}, func(entry, uri string) error {
		lists := policy.Lists{Jars: []string{entry}}
		if err := lists.Validate(); err != nil {
			t.Error(err)
		}
		return of(lists).CheckSpec(flink.Spec{Jar: flink.Jar{URI: uri}, Env: []flink.Variable{
			{Name: "USER", Value: "me"},
			{Name: "VERSION", Value: "1.2"},
			{Name: "UP", Value: ".."},
			{Name: "HOST", Value: "example.net/a.jar?"},
			{Name: "TOKEN", Secret: flink.KeyOf{Name: "repo", Key: "token"}},
		}})
	})
}

func TestSnapshotPaths(t *testing.T) {
	each(t, map[string][2]string{"s3://archive/flink": {
		"s3://archive/flink s3p://archive/flink/a/_metadata s3://own/state/acme/1/savepoints/a",
		"s3://archive/flink2 s3://archive s3://archive/flink/../a s3://own/state/other/1 s3://own/state/acme2/1 s3://own/state/acme/../other /archive/flink flink",
	}}, func(entry, path string) error {
		return of(policy.Lists{StateRoots: []string{entry}}).CheckPath("--to", path)
	})
}

func TestEachFieldThatNamesCodeOrStateIsChecked(t *testing.T) {
	strict := of(policy.Lists{Images: []string{}, Jars: []string{"s3://jars", "maven:org.apache.flink"}, StateRoots: []string{"s3://state"}})
	option := func(key, value string) flink.Spec {
		return flink.Spec{FlinkConfiguration: map[string]string{key: value}}
	}
	statement := func(text string, env ...flink.Variable) flink.Spec {
		return flink.Spec{SQL: "\n" + text + ";\nINSERT INTO t SELECT * FROM a JOIN b USING (jar)", Env: env}
	}
	pod := func(spec string) flink.Spec { return flink.Spec{PodTemplate: `{"spec":` + spec + `}`} }
	for _, c := range []struct {
		spec flink.Spec
		says string // empty: it is allowed
	}{
		{flink.Spec{Image: "a"}, ""},
		{flink.Spec{Image: "other"}, `spec.image: "other": the owner of this cluster does not allow it: jobs.images of the agent's chart is empty`},
		{pod(`{"containers":[{"name":"flink"},{"name":"own","image":"flink:2.3-java17"}]}`), ""},
		{pod(`{"containers":[{"name":"proxy","image":"envoy"}]}`), `spec.podTemplate.spec.containers[proxy].image: "envoy"`},
		{pod(`{"InitContainers":[{"name":"get","IMAGE":"curl"}]}`), `initContainers[get].image: "curl"`},
		{pod(`{"containers":[{"name":"flink","env":[{"name":"WATERWHEEL_JARS","value":"{}"}]}]}`), `"WATERWHEEL_JARS"`},

		{flink.Spec{Jar: flink.Jar{Libraries: []flink.Library{{URI: "s3://jars/a.jar"}, {URI: "s3://b/a.jar"}}}}, `spec.jar.libraries[1].uri: "s3://b/a.jar": the owner of this cluster does not allow it: jobs.jars of the agent's chart has only [s3://jars, maven:org.apache.flink]`},
		{flink.Spec{FlinkVersion: "1.20", Connectors: []string{"mysql-driver"}}, `spec.connectors[0]: "mysql-driver"`},
		{flink.Spec{JavaOptions: []string{"-Da=/b", "-javaagent:/opt/flink/a.jar=/c"}}, ""},
		{flink.Spec{JavaOptions: []string{"-javaagent:/tmp/a.jar=b"}}, `spec.javaOptions[0]: "/tmp/a.jar"`},
		{flink.Spec{Env: []flink.Variable{{Name: "HADOOP_CLASSPATH", Value: "/opt/flink/hadoop/*:/tmp/*"}}}, `spec.env[HADOOP_CLASSPATH]: "/tmp/*"`},
		{option("python.files", "$(WATERWHEEL_FILES)/a.py,s3://jars/b.zip"), ""},
		{option("python.archives", "s3://jars/a.zip#a,s3://b/env.zip#env"), `spec.flinkConfiguration["python.archives"]: "s3://b/env.zip"`},
		{option("python.requirements", "$(WATERWHEEL_FILES)/requirements.txt"), `["python.requirements"]`},
		{option("pipeline.cached-files", "name:a,path:'s3://jars/a';name:b,path:s3://b/b,executable:true"), `"s3://b/b"`},
		{option("s3.endpoint", "https://example.net"), `["s3.endpoint"]`},
		{option("fs.s3a.bucket.jars.endpoint", "https://example.net"), "jobs.jars"},
		{option("s3.endpoint.region", "eu"), ""},

		{statement("ADD JAR 's3://jars/a.jar'; CREATE FUNCTION f AS 'F' USING JAR '/opt/flink/usrlib/f.jar'; CREATE TABLE a (jar INT) WITH ('a' = $(A))"), ""},
		{statement("add /* a */ jar 's3://b/a.jar'"), `spec.sql, line 2: "s3://b/a.jar"`},
		{statement("CREATE TEMPORARY FUNCTION f AS 'F' LANGUAGE JAVA USING JAR 's3://jars/a.jar', JAR 's3://b/a.jar'"), `"s3://b/a.jar"`},
		{statement("ADD JAR 's3://jars/'\n'../b/a.jar'"), `"s3://jars/../b/a.jar"`},
		{statement("CREATE FUNCTION catalog.model AS 'F' USING JAR 's3://b/a.jar'"), `"s3://b/a.jar"`},
		{statement("ADD JAR U&'s3://jars/a.jar'"), "jobs.jars"},
		{statement("ADD JAR '$(AT)/a.jar'", flink.Variable{Name: "AT", Value: "s3://jars"}), ""},
		{statement("CREATE FUNCTION f AS 'F' $(MORE)", flink.Variable{Name: "MORE", Value: "USING JAR 's3://b/a.jar'"}), `"s3://b/a.jar"`},
		{statement("CREATE $(ANYTHING)"), "jobs.jars"},
		{statement("SET 'python.files' = 's3://b/a.py'"), `spec.sql, line 2: "s3://b/a.py"`},

		{flink.Spec{StateStorage: flink.StateStorage{Root: "s3a://own/state/"}}, ""},
		{flink.Spec{StateStorage: flink.StateStorage{Root: "s3://state/a"}}, ""},
		{flink.Spec{StateStorage: flink.StateStorage{Root: "s3://own/state/other"}}, `spec.stateStorage.root: "s3://own/state/other": the owner of this cluster does not allow it: jobs.stateRoots`},
		{option("state.backend.forst.primary-dir", "checkpoint-dir"), ""},
		{option("state.backend.rocksdb.localdir", "/tmp/db"), ""},
		{option("state.backend.forst.primary-dir", "s3://b/forst"), "jobs.stateRoots"},
		{option("taskmanager.network.hybrid-shuffle.remote.path", "s3://b/shuffle"), "jobs.stateRoots"},
		{statement("SET 'state.changelog.dstl.dfs.base-path' = 's3://b/log'"), "jobs.stateRoots"},
	} {
		p := strict
		p.OwnImages = append(p.OwnImages, "a")
		if err := p.CheckSpec(c.spec); c.says == "" && err != nil || c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%+v:\n got %v\nwant %q", c.spec, err, c.says)
		}
		if err := of(policy.Lists{}).CheckSpec(c.spec); err != nil {
			t.Errorf("without lists: %v", err)
		}
	}
	all := of(policy.Lists{Jars: []string{"connectors", "pypi"}})
	if err := all.CheckSpec(flink.Spec{FlinkVersion: "1.20", Connectors: []string{"mysql-driver"}, FlinkConfiguration: map[string]string{"python.requirements": "r.txt"}}); err != nil {
		t.Error(err)
	}
}

func TestAnEntryThatCouldNeverMatchIsRefused(t *testing.T) {
	err := policy.Lists{Images: []string{"registry.example.org/*", ""}, Jars: []string{"repo.example.org", "org.example:a"}, StateRoots: []string{"bucket/a"}}.Validate()
	for _, want := range []string{`jobs.images[0]: "registry.example.org/*": must be`, "jobs.images[1]", "jobs.jars[0]", "jobs.jars[1]", "jobs.stateRoots[0]"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nlacks %q", err, want)
		}
	}
}

// What is allowed lies where the entry says, also for another parser of addresses.
func FuzzCheckSpec(f *testing.F) {
	for _, seed := range []string{"https://u:p@repo.example.org:443/flink/a%20b.jar?x=/..", "registry.example.org/team/a:1", "https://repo.example.org/flink/%2e./a"} {
		f.Add(seed)
	}
	p := policy.Policy{Images: []string{"registry.example.org/team"}, Jars: []string{"https://repo.example.org/flink"}, StateRoots: []string{}}
	f.Fuzz(func(t *testing.T, text string) {
		for _, spec := range []flink.Spec{{SQL: text}, {PodTemplate: text}, {FlinkConfiguration: map[string]string{"pipeline.cached-files": text}}} {
			if err := p.CheckSpec(spec); err != nil && len(err.Error()) > 2000+len(text) {
				t.Fatalf("a refusal of %d bytes", len(err.Error()))
			}
		}
		if text != "" && p.CheckSpec(flink.Spec{Image: text}) == nil {
			rest, ok := strings.CutPrefix(strings.ToLower(text), "registry.example.org/team")
			if !ok || rest != "" && !strings.ContainsAny(rest[:1], "/:@") {
				t.Fatalf("image %q is allowed", text)
			}
		}
		u, err := url.Parse(text)
		if err != nil || u.Host == "" || strings.Contains(text, "$(") || p.CheckSpec(flink.Spec{Jar: flink.Jar{URI: text}}) != nil {
			return
		}
		if u.Scheme != "https" || strings.ToLower(u.Hostname()) != "repo.example.org" || !strings.HasPrefix(path.Clean(u.Path)+"/", "/flink/") {
			t.Fatalf("jar %q is allowed", text)
		}
	})
}
