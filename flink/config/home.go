package config

// Home says where the parts of a Flink distribution are for a process.
type Home struct {
	Lib, Conf string
	Opt       string // where the parts for Python are
	Plugins   string // empty: there are none
}

// EnvHome names a directory with the process's configuration in conf/config.yaml. Flink CDC reads it there.
const EnvHome = "FLINK_HOME"

// EnvUserLib names the directory of the jars that stand beside the program's.
const EnvUserLib = "WATERWHEEL_USRLIB"

// Variables are what Flink's start scripts export. Flink itself, its part for
// Python and connectors read them: Iceberg finds flink.hadoop.* by FLINK_CONF_DIR.
func (h Home) Variables() []Entry {
	v := []Entry{{"FLINK_CONF_DIR", h.Conf}, {"FLINK_LIB_DIR", h.Lib}, {"FLINK_OPT_DIR", h.Opt}}
	if h.Plugins != "" {
		v = append(v, Entry{"FLINK_PLUGINS_DIR", h.Plugins})
	}
	return v
}
