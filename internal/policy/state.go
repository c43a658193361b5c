package policy

import (
	"regexp"
	"strings"
)

// stateOption matches the options of Flink that name a directory of a storage for state or for records in flight. Those for
// a process's working directories are not among them.
var stateOption = regexp.MustCompile(`^(?:state|savepoints|execution|dstl|taskmanager)\.(?:.*\.)?` +
	`(?:primary-dir|remote-dir|base-path|remote\.path|checkpointdir|savepoint-dir|(?:checkpointing|checkpoints|savepoints|fs)\.dir)$`)

func (p Policy) checkState(j job) error {
	if !limits(p.StateRoots) {
		return nil
	}
	if root := j.StateStorage.Root; root != "" && root != p.OwnRoot && !(below(root, p.OwnRoot) && below(p.OwnRoot, root)) {
		if err := p.CheckPath("spec.stateStorage.root", root); err != nil {
			return err
		}
	}
	for _, o := range j.options {
		switch {
		case redirecting.MatchString(o.key):
			return p.refuse(o.field, o.value, "stateRoots", p.StateRoots)
		case !stateOption.MatchString(o.key), o.value == "checkpoint-dir", o.value == "local-dir": // words of ForSt
		default:
			if err := p.CheckPath(o.field, o.value); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckPath implements flink.Policy. Of the cluster's own root it allows only the tenant's directory.
func (p Policy) CheckPath(field, path string) error {
	own := p.OwnRoot != "" && below(path, strings.TrimSuffix(p.OwnRoot, "/")+"/"+p.Tenant)
	if !limits(p.StateRoots) || own || below(path, p.StateRoots...) {
		return nil
	}
	return p.refuse(field, path, "stateRoots", p.StateRoots)
}
