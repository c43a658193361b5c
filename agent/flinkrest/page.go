package flinkrest

import (
	"context"
	"net/http"
	"strings"
)

// Page sends a GET request for Flink's web UI, and returns the answer whatever its status. The caller has checked the path.
func (c *Client) Page(ctx context.Context, endpoint, path string) (status int, contentType string, body []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.observe)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(endpoint, "/")+path, http.NoBody)
	if err != nil {
		return 0, "", nil, err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return 0, "", nil, withoutURL(err)
	}
	defer resp.Body.Close()
	body, err = readBounded(resp.Body)
	return resp.StatusCode, resp.Header.Get("Content-Type"), body, err
}
