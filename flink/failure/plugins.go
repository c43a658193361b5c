package failure

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

const (
	noPlugin = "storage-plugin"

	// noFileSystem begins Flink's error for each scheme that it cannot serve.
	noFileSystem = "Could not find a file system implementation for scheme '"
)

// pluginRows come before all rows that blame the SQL or the program, in whose work Flink finds that a file system is missing.
var pluginRows = append(rowsOfBuiltInSchemes(),
	Row{
		ID: "storage-java", Texts: []string{"getSubject is not supported", "getSubject is supported only if"}, Kind: Permanent, Tells: true,
		Sentence: "Hadoop, which Flink's file systems for buckets use, does not work on this Java; run Flink on Java 17 or 21. " +
			"On a host that is runtime.java of the agent, and JAVA_HOME for `waterwheel dev up`",
	},
	Row{ID: noPlugin, Texts: []string{noFileSystem}, Kind: Permanent, Sentence: noKnownPlugin, Tells: true},
	Row{ID: noPlugin, Classes: []string{"UnsupportedFileSystemSchemeException"}, Kind: Permanent, Sentence: noKnownPlugin},
)

const noKnownPlugin = "Flink has no file system for an address; correct its scheme, or add its plugin to Flink. " +
	"For hdfs://, put Hadoop on Flink's class path"

func rowsOfBuiltInSchemes() (all []Row) {
	for _, scheme := range plugins.BuiltIn() {
		all = append(all, Row{
			ID: noPlugin, Texts: []string{noFileSystem + scheme + "'"}, Kind: Permanent, Tells: true,
			Sentence: fmt.Sprintf("Flink has no file system for %s:// without the plugin %s; set %s to that name in spec.env. "+
				"In Kubernetes, the image must have its jar in /opt/flink/opt", scheme, plugins.For(scheme), plugins.EnvNames),
		})
	}
	return all
}

// OfPlugin reports whether Flink lacks the file system for an address.
func (v Verdict) OfPlugin() bool { return v.ID == noPlugin }

// lacksPlugin reports whether a chain tells of a missing file system, at whichever statement or line Flink has found that.
func lacksPlugin(chain []Link, where Where) bool {
	return slices.ContainsFunc(pluginRows, func(r Row) bool { return r.find(chain, where) >= 0 })
}
