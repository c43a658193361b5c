package flinkrest

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// Secrets has a JobManager compute the prints of its secrets: of some variables and files, and of the variables and options
// that have the name of one. The values stay there. A JobManager that an older agent started tells none.
func (c *Client) Secrets(ctx context.Context, endpoint, salt string, variables, files []string) ([]secret.Print, error) {
	args := []string{salt}
	for _, name := range variables {
		args = append(args, "variable="+name)
	}
	for _, path := range files {
		args = append(args, "file="+path)
	}
	var a struct {
		Prints []secret.Print `json:"prints"`
	}
	err := c.Tool(ctx, endpoint, "Secrets", args, &a)
	if errors.Is(err, ErrNoTools) {
		return nil, nil
	}
	return a.Prints, err
}
