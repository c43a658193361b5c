package flink

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// FilledDir begins an argument that names one of the job's files, as FilesDir does. The program then gets a copy in which
// the launcher has replaced each $(NAME), see FilledFiles.java.
const FilledDir = "$(WATERWHEEL_FILLED)"

// pipelineRunners begins the entry classes that run a pipeline of Flink CDC. Their files are always filled.
const pipelineRunners = "org.apache.flink.cdc.cli."

var fileReference = regexp.MustCompile(`\$?\$\(([A-Za-z_]\w*)\)`)

// FilledVariables are the names of the variables that the filled files of a job refer to, sorted.
func (s Spec) FilledVariables() []string {
	var names []string
	for _, file := range s.Files {
		if !s.fills(file.Path) {
			continue
		}
		for _, found := range fileReference.FindAllStringSubmatch(file.Content, -1) {
			if !strings.HasPrefix(found[0], "$$") && !IsOwnVariable(found[1]) {
				names = append(names, found[1])
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (s Spec) fills(path string) bool {
	isPipeline := strings.HasPrefix(s.Jar.EntryClass, pipelineRunners)
	return slices.ContainsFunc(s.Jar.Args, func(arg string) bool {
		return strings.HasSuffix(arg, FilledDir+"/"+path) || isPipeline && strings.HasSuffix(arg, FilesDir+"/"+path)
	})
}

// filledArguments refuses an argument that asks for the filled copy of a file that the job does not have.
func (f *faults) filledArguments(s Spec) {
	for i, arg := range s.Jar.Args {
		_, path, asks := strings.Cut(arg, FilledDir)
		if asks && !slices.ContainsFunc(s.Files, func(file File) bool { return path == "/"+file.Path }) {
			f.add(fmt.Sprintf("spec.jar.args[%d]", i), arg, "must end with "+FilledDir+"/ and the path of one of spec.files")
		}
	}
}
