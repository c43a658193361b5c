package report

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// maxNamedSecrets leaves room for other remedies.
const maxNamedSecrets = 3

// loginIsRefused leads from a refused login to the job's secrets. Which of them has the password is not known.
func loginIsRefused(f *Facts, e *flink.Explanation) (finding, bool) {
	names := f.Secrets[:min(len(f.Secrets), maxNamedSecrets)]
	isLogin := e.Quote.ID == "service-denied" || e.Quote.ID == "storage-denied"
	if !isLogin || len(names) == 0 || f.Job.Deleting {
		return finding{}, false
	}
	found := finding{says: "The job uses the secret " + names[0], leads: true}
	if len(names) > 1 {
		found.says = "The job uses the secrets " + strings.Join(f.Secrets, ", ")
	}
	for _, name := range names {
		found.remedies = append(found.remedies, flink.Remedy{Kind: flink.RemedyNewValue, Target: name})
	}
	return found, true
}

func (f *Facts) sealAgain() []flink.Remedy {
	if f.Job.ClosedSecret == "" {
		return nil
	}
	return []flink.Remedy{{Kind: flink.RemedySealAgain, Target: f.Job.ClosedSecret}}
}
