package config

import (
	"math/bits"
	"strconv"
	"strings"
)

// The plugins for GCS and Azure size their buffers for heaps of several GiB: one open file on GCS takes 73 MiB. Each run gets the
// settings of this file, because a program can open an address that its spec does not show.

// chunksInHeap is how many chunks fit into a heap. A checkpoint of RocksDB writes four files at once for each operator.
const chunksInHeap = 64

// chunkFor is how many bytes of an open file a plugin keeps in a heap of so many MiB. A larger chunk needs fewer requests.
// GCS wants a multiple of 8 MiB above that size, so the result is a power of two.
func chunkFor(heap int64) int64 {
	const least, most = 1, 64
	share := min(max(heap/chunksInHeap, least), most)
	return mib << (bits.Len64(uint64(share)) - 1)
}

// buffersFor sizes the buffers of the file systems for a heap of so many MiB, which some slots share.
func buffersFor(heap, slots int64, dirs Directories) []Entry {
	chunk := chunkFor(heap / slots)
	azureRead := strconv.FormatInt(min(max(chunk/4, mib/2), 4*mib), 10)
	all := []Entry{
		{"gs.outputstream.upload.chunk.size", strconv.FormatInt(chunk, 10)},
		{"gs.writer.chunk.size", strconv.FormatInt(chunk, 10)}, // A file sink has another client than a checkpoint.
		{"fs.azure.read.request.size", azureRead},
		// The first read takes 16 such blocks for good, also without read-ahead.
		{"fs.azure.read.readahead.blocksize", azureRead},
		// Each of these threads keeps a block in direct memory. The plugin would start four for each core of the node.
		{"fs.azure.write.max.concurrent.requests", strconv.FormatInt(min(max(heap/chunksInHeap, 4), 16), 10)},
	}
	if strings.HasPrefix(dirs.Checkpoints, "wasb") {
		// While the storage is slow, each open file keeps two blocks in the heap for each request, and two more.
		all = append(all,
			Entry{"fs.azure.write.request.size", strconv.FormatInt(min(chunk/2, 4*mib), 10)},
			Entry{"fs.azure.concurrentRequestCount.out", strconv.FormatInt(min(max(chunk/(4*mib), 1), 8), 10)})
	}
	return all
}

// bufferDefaults are settings that a place and a spec may change. The sizes are those of the JobManager.
func bufferDefaults(s *settings, jobManagerHeap int64, dirs Directories) {
	s.set("gs.outputstream.buffer.size", "65536")
	// A stream that is closed early gives away buffers that its read-ahead still fills. The next stream then returns bytes of
	// the wrong file (HADOOP-18521).
	s.set("fs.azure.readaheadqueue.depth", "0")
	s.set("fs.azure.write.request.size", strconv.FormatInt(4*mib, 10)) // A file has at most 50,000 such blocks.
	for _, e := range buffersFor(jobManagerHeap, 1, dirs) {
		s.set(e.Key, e.Value)
	}
}

// bufferArgs give a TaskManager the sizes for its own heap, since it reads the JobManager's file. Sizes that a place or a spec
// has chosen count for both.
func bufferArgs(s *settings, given map[string]string, own []Entry) []string {
	var args []string
	for _, e := range own {
		if !isGiven(given, e.Key) && !s.has(e) {
			args = append(args, "-D", e.Key+"="+e.Value)
		}
	}
	return args
}

// isGiven reports whether some settings have a key in one of its spellings.
func isGiven(given map[string]string, key string) bool {
	for _, spelling := range append(twinsOf(key), key) {
		if _, has := given[spelling]; has {
			return true
		}
	}
	return false
}
