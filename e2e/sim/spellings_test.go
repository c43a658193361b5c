package sim_test

import "math/rand/v2"

// rootSpellings all name one directory. The fake Flink answers with file:/state for each, as Flink does.
var rootSpellings = []string{"file:///state", "file:/state", "/state", "file:///state/", "file:////state//", "file:///./state"}

// drawRoots gives each cluster a spelling of the state root.
func drawRoots(seed uint64) (roots []string) {
	r := rand.New(rand.NewPCG(seed, 2))
	for range clusterNames {
		roots = append(roots, rootSpellings[r.IntN(len(rootSpellings))])
	}
	return roots
}
