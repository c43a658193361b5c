package render

import "testing"

// JarPartBytes is the size of a full part of a jar.
const JarPartBytes = jarPartBytes

// ReplaceJar gives one of the agent's jars another content until the test ends.
func ReplaceJar(t *testing.T, file string, content []byte) {
	t.Helper()
	built := embeddedJars[file]
	embeddedJars[file] = cutJar(file, content)
	t.Cleanup(func() { embeddedJars[file] = built })
}
