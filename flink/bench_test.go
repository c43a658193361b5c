package flink

import "testing"

func BenchmarkValidate(b *testing.B) {
	s := Spec{
		Cluster: "eu-1", FlinkVersion: "2.3", Parallelism: 4,
		Jar:                Jar{URI: "local:///opt/flink/usrlib/job.jar", EntryClass: "com.example.Main", Args: []string{"--topic", "clicks", "--servers", "kafka:9092"}},
		FlinkConfiguration: map[string]string{"execution.checkpointing.timeout": "5 min", "state.backend.type": "rocksdb"},
	}
	for b.Loop() {
		if f := Validate("team-a", "clicks", nil, s); len(f) > 0 {
			b.Fatal(f)
		}
	}
}
