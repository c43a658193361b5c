package flink

// Policy is what the owner of a cluster allows. Its methods are pure. An error names the field, its value, and the owner's
// setting that forbids it.
type Policy interface {
	// CheckSpec refuses a spec that no new run may have.
	CheckSpec(s Spec) error
	// CheckPath refuses a place in a state storage that a person or the hub has named.
	CheckPath(field, path string) error
}

// ForbidsSpec is why the cluster's owner allows no new run of a spec; empty: it is allowed.
func (o Observed) ForbidsSpec(s Spec) string {
	if o.Policy == nil {
		return ""
	}
	return reason(o.Policy.CheckSpec(s))
}

// ForbidsPath is why the cluster's owner does not allow a snapshot or a directory; empty: it is allowed, or there is none.
func (o Observed) ForbidsPath(field, path string) string {
	if o.Policy == nil || path == "" || IsNothing(path) {
		return ""
	}
	return reason(o.Policy.CheckPath(field, path))
}

func reason(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
