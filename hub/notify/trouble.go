package notify

import "time"

// trouble is why a job needs a person, with what decides whether its tenant is told.
type trouble struct {
	reason              string
	isCritical, mayPass bool
}

// sighting is the first of the looks in a row that have seen one trouble.
type sighting struct {
	trouble trouble
	at      time.Time
}

// sightings are those of a tenant's last look, by the uid of the job.
type sightings map[string]sighting

// sighted takes the sighting of a job's last look, and returns that of this one.
func sighted(last sighting, s Summary, now time.Time) sighting {
	if seen := (trouble{s.Reason, s.Critical, s.MayPass}); seen != last.trouble {
		return sighting{seen, now}
	}

	return last
}

// confirmed says that a trouble may pass, until it has lasted from one look to the next. A job that the agent or a rollout takes
// back looks stopped or refused for a moment, and whether a look meets that moment must not decide whether a person is called.
func (first sighting) confirmed(s Summary, now time.Time) Summary {
	if now.Sub(first.at) < lookEvery {
		s.Critical, s.MayPass = false, true
	}

	return s
}
