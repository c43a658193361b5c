package config

import _ "embed" // for ClassPathScript

// ClassPathScript is for sh. It prints the class path of a process in quotes. Only the image or the host knows its jars, so
// it runs there. It reads FLINK_LIB_DIR and HadoopVariables, and its arguments are further jars.
//
//go:embed class-path.sh
var ClassPathScript string

// EnvHadoopClassPath names jars that follow Flink's own on the class path.
const EnvHadoopClassPath = "HADOOP_CLASSPATH"

// HadoopVariables are those by which Flink's scripts extend the class path.
func HadoopVariables() []string {
	return []string{EnvHadoopClassPath, "HADOOP_CONF_DIR", "YARN_CONF_DIR", "HBASE_CONF_DIR"}
}
