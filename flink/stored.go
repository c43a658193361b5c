package flink

// ValidateEdit is Validate for a job that has stored versions. A secret or a setting without effect is no fault if one of them
// has it: an earlier release took it, and the job must stay free to be suspended, moved, changed and rolled back.
func ValidateEdit(tenant, name string, labels map[string]string, s Spec, stored []Spec) []Fault {
	known := map[string]bool{}
	for _, old := range stored {
		validateApplied(faults{stored: func(what string) bool { known[what] = true; return true }}, tenant, name, nil, old)
	}
	return validateApplied(faults{stored: func(what string) bool { return known[what] }}, tenant, name, labels, s)
}

// excused reports whether a fault does not count, because the job was taken with it. what tells it from other faults.
func (f *faults) excused(what string) bool { return f.taken || f.stored != nil && f.stored(what) }

// nested collects the faults of a part by the same rules.
func (f *faults) nested() faults { return faults{taken: f.taken, stored: f.stored} }
