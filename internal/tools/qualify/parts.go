package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	partLimit = 30 * time.Minute
	soakLimit = 2*time.Hour + partLimit

	// seedMark stands for the seed in the arguments of a part.
	seedMark = "{seed}"
	// seedsOfAShard is the distance between the seeds of two shards. No shard runs more.
	seedsOfAShard = 1000
)

// part is one call of make.
type part struct {
	name  string
	args  string // of make, separated by spaces
	shard int    // counts from 0
	limit time.Duration
}

// division says how a long part is cut, so that each shard ends within its limit on two cores.
type division struct {
	shards int
	// each is the share of a shard that draws its cases. Without it, the shards divide the part's scenarios.
	each string
	// limit is for a part that cannot be cut. Without it, the part has partLimit.
	limit time.Duration
}

var divisions = map[string]division{
	"explore":      {shards: 4, each: "COUNT=500"},
	"oracle":       {shards: 3, each: "COUNT=100"},
	"host-blind":   {shards: 4, each: "COUNT=15"},
	"host-replays": {shards: 4, each: "COUNT=250"},
	"host-copies":  {shards: 2},
	"versions":     {shards: 2},
	"host-jobs":    {shards: 3},
	"host-state":   {shards: 4},
	"host-faults":  {shards: 2},
	"host-tuning":  {shards: 3},
	"host-kafka":   {shards: 6},
	"host-status":  {shards: 3},
	"host-fence":   {shards: 3},

	// A job meets eight events, and there are six kinds of sources.
	"host-blind-copies": {shards: 4, each: "COUNT=16"},
	// It counts its pairs over all its jobs.
	"host-pairs": {limit: 50 * time.Minute},

	// The clusters take five minutes, and so does a usual scenario: a shard has at most three.
	"kind-jobs":    {shards: 6},
	"kind-install": {shards: 3},
	"kind-state":   {shards: 4},
	"kind-faults":  {shards: 2},
	"kind-moves":   {shards: 3},
	"kind-cluster": {shards: 5},
	"kind-nodes":   {shards: 4},
	"kind-fence":   {shards: 2},
	"kind-bucket":  {shards: 2},
	// A scenario with Kafka takes three times as long.
	"kind-kafka": {shards: 4},
	// It fills its state, and then reads it for 20 minutes.
	"kind-memory": {limit: 50 * time.Minute},
}

// allParts is the whole gate. It takes the long parts from the Makefile, so that none can be forgotten.
func allParts(long, flinks []string) []part {
	parts := slices.Concat(
		divide("test", "test", division{}),
		divide("e2e/apiserver", "need-tests test-apiserver", division{}),
		divide("e2e/kind", "need-docker-flink-tests test-kind", division{shards: 2}),
		// The signer is large, and each platform compiles all libraries again, so the package grows in steps.
		divide("package/cosign", "cosign", division{}),
		divide("package/amd64", "package test-package SYSTEMS=linux ARCH=amd64", division{}),
		divide("package/linux", "package SYSTEMS=linux", division{}),
		divide("package/all", "package test-package", division{}),
		divide("seeds", "seeds SEED="+seedMark, division{shards: 10, each: "COUNT=500"}),
	)
	for _, name := range long {
		parts = append(parts, longParts(name, flinks)...)
	}
	return append(parts, part{name: "soak", args: "soak SEED=" + seedMark, limit: soakLimit})
}

func longParts(name string, flinks []string) (parts []part) {
	args := "test-long PART=" + name + " SEED=" + seedMark
	versions := flinksOf(name, flinks)
	if versions == nil {
		return divide(name, args, divisions[name])
	}
	for _, version := range versions {
		parts = append(parts, divide(name+"/"+version, args+" VERSION="+version, divisions[name])...)
	}
	return parts
}

// flinksOf is nil for a long part that needs no Flink, or chooses its own.
func flinksOf(name string, flinks []string) []string {
	if name == "host-pairs" {
		return flinks[len(flinks)-1:]
	}
	switch first, _, _ := strings.Cut(name, "-"); first {
	case "versions":
		return flinks
	case "host", "kind", "java", "storage", "logins":
		return []string{flinks[0], flinks[len(flinks)-1]}
	default:
		return nil
	}
}

func divide(name, args string, d division) (parts []part) {
	if d.shards == 0 {
		return []part{{name: name, args: args, limit: cmp.Or(d.limit, partLimit)}}
	}
	for i := range d.shards {
		share := d.each
		if share == "" {
			share = fmt.Sprintf("SHARD=%d/%d", i+1, d.shards)
		}
		parts = append(parts, part{name: fmt.Sprintf("%s/%d", name, i+1), args: args + " " + share, shard: i, limit: partLimit})
	}
	return parts
}

func (p part) isSeeded() bool { return strings.Contains(p.args, seedMark) }

func (p part) makeArgs(seed uint64) []string {
	return strings.Fields(strings.ReplaceAll(p.args, seedMark, strconv.FormatUint(seed, 10)))
}

// matches also accepts the first segments of the name: host-kafka matches host-kafka/2.3/1.
func (p part) matches(pattern string) bool {
	for name := p.name; name != "."; name = path.Dir(name) {
		if ok, err := path.Match(pattern, name); ok && err == nil {
			return true
		}
	}
	return false
}

// named are the parts that the patterns match, in the order of the patterns.
func named(parts []part, patterns []string) (chosen []part, err error) {
	for _, pattern := range patterns {
		if !slices.ContainsFunc(parts, func(p part) bool { return p.matches(pattern) }) {
			return nil, fmt.Errorf("PART=%s: no part has this name; use one of %s, or a pattern such as 'host-*'", pattern, pageFile)
		}
		for _, p := range parts {
			if p.matches(pattern) && !slices.Contains(chosen, p) {
				chosen = append(chosen, p)
			}
		}
	}
	return chosen, nil
}
