//go:build e2e

package suite

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

var shardFlag = flag.String("shard", "", "run only this share of the scenarios that -run and -skip choose, such as 2/3")

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

// chooseShard narrows -run to each nth scenario. Only another process can list the scenarios without running them.
func chooseShard(ctx context.Context) error {
	if *shardFlag == "" {
		return nil
	}
	listed, err := run.Command(ctx, os.Args[0], "-test.list", "(?:"+testFlag("run")+")").Output()
	if err != nil {
		return fmt.Errorf("list the scenarios: %w", err)
	}
	names := strings.Fields(string(listed))
	if skip := testFlag("skip"); skip != "" {
		skipped, err := regexp.Compile(skip)
		if err != nil {
			return fmt.Errorf("-skip %s: %w", skip, err)
		}
		names = slices.DeleteFunc(names, skipped.MatchString)
	}
	var shard, shards int
	_, err = fmt.Sscanf(*shardFlag, "%d/%d\n", &shard, &shards)
	if hasScenarios := shard >= 1 && shard <= min(shards, len(names)); err != nil || !hasScenarios {
		return fmt.Errorf("-shard %s: must be a share of the %d chosen scenarios, such as 1/2", *shardFlag, len(names))
	}
	var own []string
	for i := shard - 1; i < len(names); i += shards {
		own = append(own, names[i])
	}
	fmt.Printf("Shard %s has %d of %d scenarios.\n", *shardFlag, len(own), len(names))
	return flag.Set("test.run", "^("+strings.Join(own, "|")+")$")
}
