package sql

import (
	_ "embed"
)

// FileName is the name of the jar's file in its ConfigMap.
const FileName = "sql.jar"

// Jar is the compiled jar.
//
//go:embed sql.jar
var Jar []byte
