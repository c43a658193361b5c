package flink

import (
	"fmt"
	"maps"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/memory"
)

// cachingBackend finds a state backend with a cache outside the heap, by its short name or by the class of its factory.
var cachingBackend = regexp.MustCompile(`(?i)^\s*(rocksdb|forst)\s*$|(RocksDB|ForSt)StateBackendFactory\s*$`)

// MemoryJob is what the parts of the spec's TaskManagers follow from. The spec's settings are above those of its cluster, which can
// be nil.
func (s Spec) MemoryJob(ofCluster map[string]string) memory.Job {
	settings := s.FlinkConfiguration
	if len(ofCluster) > 0 {
		settings = maps.Clone(ofCluster)
		maps.Copy(settings, s.FlinkConfiguration)
	}
	backend := settings[keyBackend]
	if mayHaveSet := strings.Contains(s.SQL, "state.backend"); mayHaveSet { // a list of jobs would otherwise parse each script
		if step, isSet := readScript(s.SQL).options[keyBackend]; isSet {
			backend = step.Text()
		}
	}
	for _, v := range s.Env {
		backend = strings.ReplaceAll(backend, "$("+v.Name+")", v.Text())
	}
	bringsClasses := s.Image != "" || len(s.Jar.Libraries) > 0 || connector.Large(s.Connectors)
	return memory.Job{
		EntryClass: s.MainClass(), Settings: settings,
		HasCache: cachingBackend.MatchString(backend), HasFewClasses: s.SQL != "" && !bringsClasses,
	}
}

// MemoryForCache is the value of spec.taskManager.memory that a full cache of the job's state backend needs. It is empty if the
// job has enough. The job's last status tells what healing has changed, and whether its cluster has chosen RocksDB.
func (s Spec) MemoryForCache(said Status) string {
	s = s.Tuned(said.Overrides)
	var ofCluster map[string]string
	if hasFilesOfRocksDB := said.Files.Bytes > 0 && said.Files.Obstacle == ""; hasFilesOfRocksDB {
		ofCluster = map[string]string{keyBackend: string(backendRocksDB)}
	}
	declared, err := ParseMemory(s.TaskManager.Memory)
	if err != nil {
		return ""
	}
	switch enough := s.MemoryJob(ofCluster).EnoughForCache(declared); {
	case enough == declared:
		return ""
	case enough%(1<<30) == 0:
		return fmt.Sprintf("%dGi", enough>>30)
	default:
		return fmt.Sprintf("%dMi", enough>>20)
	}
}

// MemoryWarnings are sentences about sizes that are too small for a job.
func (s Spec) MemoryWarnings(said Status) []string {
	enough := s.MemoryForCache(said)
	if enough == "" {
		return nil
	}
	return []string{CacheWarning(enough) + "."}
}

// CacheWarning says what happens to a job that lacks its MemoryForCache, and what to set.
func CacheWarning(enough string) string {
	return "The job's TaskManagers are too small for its state backend, and can be killed once its cache is full. " +
		"Raise " + FieldTaskManagerMemory + " to " + enough
}

// defaultTaskManagerMemory has room for a full cache, unless that is above the spec's limit for autoscaling.
func (s Spec) defaultTaskManagerMemory() string {
	s.TaskManager.Memory = s.defaultMemory(memory.DefaultTaskManager)
	enough := s.MemoryForCache(Status{})
	if enough == "" {
		return s.TaskManager.Memory
	}
	needs, _ := ParseMemory(enough)
	if s.Autoscale.MaxMemory != "" && needs > s.MostMemory() {
		return s.TaskManager.Memory
	}
	return enough
}

// DefaultEdit is Default for a job that has stored versions. Earlier releases gave a cache no room by default. A job that has such a
// size keeps it, so that its manifest stays unchanged.
func DefaultEdit(s Spec, stored []Spec) Spec {
	if s.TaskManager.Memory != "" {
		return Default(s)
	}
	earlierDefault := s.defaultMemory(memory.DefaultTaskManager)
	for _, old := range stored {
		if old.TaskManager.Memory == earlierDefault && old.MemoryJob(nil).HasCache {
			s.TaskManager.Memory = earlierDefault
		}
	}
	return Default(s)
}
