package contest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
)

// StartLimit is how long a server may take to answer after its start.
const StartLimit = 10 * time.Minute

// Started measures a server with a number of values that was just started and listens. Its start ends when it has answered
// the first call that reads one value.
func (p Plan) Started(ctx context.Context, server *process.Server, values int, readOne func(context.Context) error) error {
	var last error
	took, err := server.Ready(ctx, StartLimit, func() bool {
		last = readOne(ctx)
		return last == nil
	})
	if err != nil {
		return errors.Join(err, last)
	}
	p.Report(fmt.Sprint("start ", values), took.Seconds())
	p.Report(fmt.Sprint("start ", values, " memory"), float64(server.Own())/(1<<20))
	return nil
}
