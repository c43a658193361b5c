package convert

import (
	"path"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// sqlRunner names programs that do nothing but run the statements of a file, as in the examples of the operator.
var sqlRunner = regexp.MustCompile(`(?i)sql[-_.]?(script[-_.]?)?runner`)

// statements are SQL that a runner reads from a file. false: the program is none.
func (c *conversion) statements(job *node) bool {
	jar, entry, args := job.get("jarURI"), job.get("entryClass"), listed(job.get("args"))
	runs := sqlRunner.MatchString(path.Base(jar.value())) || sqlRunner.MatchString(entry.value())
	if !runs || len(args) != 1 || path.Ext(args[0].text) != ".sql" {
		return false
	}
	c.seen[jar], c.seen[entry], c.seen[args[0]], c.from["spec.sqlFile"] = true, true, true, args[0]
	c.Spec.SQLFile = path.Base(args[0].text)
	c.need("spec.sqlFile", args[0], "save this script beside this manifest as "+c.Spec.SQLFile+
		". Waterwheel runs it itself: if the runner's jar contains connectors, name them in spec.connectors")
	return true
}

const pythonDriver = "org.apache.flink.client.python.PythonDriver"

// pythonOptions are the options of Flink's driver for Python, and the settings that mean the same.
var pythonOptions = map[string]string{
	"-pyclientexec": "python.client.executable", "--pyClientExecutable": "python.client.executable",
	"-pyexec": "python.executable", "--pyExecutable": "python.executable",
	"-pyfs": "python.files", "--pyFiles": "python.files",
	"-pyreq": "python.requirements", "--pyRequirements": "python.requirements",
	"-pyarch": "python.archives", "--pyArchives": "python.archives",
	"-pypath": "python.pythonpath", "--pyPythonPath": "python.pythonpath",
}

// python is a program that Flink's driver runs from a file. false: it is none, or a module.
func (c *conversion) python(job *node) bool {
	entry, args := job.get("entryClass"), listed(job.get("args"))
	if strings.TrimSpace(entry.value()) != pythonDriver {
		return false
	}
	var program *node
	var settings []setting
	for len(args) > 1 {
		key := pythonOptions[args[0].text]
		switch {
		case args[0].text == "-py" || args[0].text == "--python":
			program = args[1]
		case key != "":
			settings = append(settings, setting{key: key, value: args[1].text, node: args[1]})
		}
		if key == "" && program != args[1] {
			break // the program's own
		}
		args = args[2:]
	}
	if program == nil || path.Ext(program.text) != ".py" || flink.IsRemote(program.text) {
		return false
	}
	for _, s := range settings {
		c.seen[s.node] = true
		c.enter(s)
	}
	for _, n := range listed(job.get("args")) {
		c.seen[n] = true
	}
	c.seen[entry], c.seen[job.get("jarURI")], c.from["spec.pythonFile"] = true, true, program
	c.Spec.PythonFile = path.Base(program.text)
	c.need("spec.pythonFile", program, "save this program beside this manifest as "+c.Spec.PythonFile+
		", and add modules that it imports from its directory to spec.files")
	c.arguments(args)
	return true
}

// listed are the values of a list, or the only one.
func listed(n *node) []*node {
	if n != nil && n.leaf {
		return []*node{n}
	}
	var values []*node
	for _, item := range n.elements() {
		if item.leaf {
			values = append(values, item)
		}
	}
	return values
}
