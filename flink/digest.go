package flink

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// ProgramDigest is the same for two specs whose jobs have the same operators, with the same rows between them. Parallelism,
// resources and the options of Flink's runtime are no part of it.
func (s Spec) ProgramDigest() string {
	options := maps.Clone(s.FlinkConfiguration)
	maps.DeleteFunc(options, func(key, _ string) bool { return !shapesProgram(key) })
	variables := s.PlainVariables()
	var statements []string
	if s.SQL != "" {
		variables = s.SQLVariables()
		for _, step := range sortedSets(readScript(s.SQL).Steps) {
			if step.Do != sql.Set {
				statements = append(statements, step.Meaning())
			} else if shapesProgram(step.Key) {
				statements = append(statements, step.Key, step.Text())
			}
		}
	}
	// fmt prints maps in the order of their keys.
	text := fmt.Appendf(nil, "%q", []any{s.FlinkVersion, s.Image, s.Jar, s.Python, s.Files, statements, options, variables})
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

func shapesProgram(option string) bool {
	return strings.HasPrefix(option, "table.") || strings.HasPrefix(option, "pipeline.") && option != keyJobName
}

// ChangeID is the id of the change from one program to another, by their digests.
func ChangeID(from, to string) string {
	sum := sha256.Sum256([]byte(from + "\n" + to))
	return hex.EncodeToString(sum[:6])
}
