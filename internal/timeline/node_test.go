package timeline_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/timeline"
)

func TestALostNodeIsOneEntry(t *testing.T) {
	const noticed = "NodeLost/Running " + recovers
	for name, tt := range map[string]struct {
		job  *job
		want string
	}{
		"the job waits for new pods": {newJob(false).does("Silent/Running Silent/Unknown NodeLost/Failing", recovers), "Failure: Recovered"},
		"a spare was quicker":        {newJob(false).does(crashes, recovers).wait(30 * time.Second).does(noticed), "Failure: Recovered"},
		"a standby was quicker":      {newJob(false).does("Silent/Unknown", recovers).wait(30 * time.Second).does(noticed), "Failure: Recovered"},
		"only a standby was there":   {newJob(false).does(noticed), "Repair: Running"},
		"after another failure":      {newJob(false).does(crashes, recovers).wait(time.Hour).does(noticed), "Failure: Recovered; Repair: Running"},
	} {
		newest := timeline.Entries(tt.job.facts)[0]
		if got := tt.job.lines(); got != tt.want || !strings.HasPrefix(newest.Headline, "A node stopped answering. ") {
			t.Errorf("%s: %s; %s", name, got, newest.Headline)
		}
	}
}
