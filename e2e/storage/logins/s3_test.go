//go:build long && linux

package logins

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httputil"
	"regexp"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
)

const s3Bucket = "acme-state"

// startS3 serves the bucket only at the name of its region, as a private network does. MinIO has the objects, and allows what the
// page's policy does.
func startS3(t *testing.T, c *cloud) {
	t.Helper()
	server := minio.Start(t, "127.0.0.1", s3Bucket)
	role, err := credentials.NewSTSAssumeRole(server.Endpoint(), credentials.STSAssumeRoleOptions{
		AccessKey: server.AccessKey, SecretKey: server.SecretKey, Location: minio.Region,
		Policy: cloudpages.Block(t, repository, "eks.md", "Permissions", "json"),
	})
	framework.Must(t, err)
	key, err := role.GetWithContext(nil)
	framework.Must(t, err)
	asRole := &httputil.ReverseProxy{
		Transport: &http.Transport{DisableCompression: true, DisableKeepAlives: true},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = server.Address
			r.Out.URL.Path = "/" + s3Bucket + r.In.URL.Path
			r.Out.Host = server.Address
			r.Out = signer.SignV4(*r.Out, key.AccessKeyID, key.SecretAccessKey, key.SessionToken, minio.Region)
		},
		ModifyResponse: func(r *http.Response) error {
			r.Header.Set("X-Amz-Bucket-Region", awsRegion)
			if r.StatusCode == http.StatusForbidden {
				t.Errorf("the page's policy does not allow %s %s", r.Request.Method, r.Request.URL)
			}
			return nil
		},
	}
	c.hosts[s3Bucket+".s3."+awsRegion+".amazonaws.com"] = c.guard(asRole, c.checkSignatureV4, refuseAsS3)
}

var authorizationV4 = regexp.MustCompile(`^AWS4-HMAC-SHA256 Credential=(\w+)/(\d+)/\S+ SignedHeaders=(\S+), Signature=(\w+)$`)

func (a *authority) checkSignatureV4(r *http.Request) error {
	parts := authorizationV4.FindStringSubmatch(r.Header.Get("Authorization"))
	if parts == nil {
		return errUnknown
	}
	id, day, signedHeaders, signature := parts[1], parts[2], parts[3], parts[4]
	key, err := a.check(id)
	switch {
	case err != nil:
		return err
	case r.Header.Get("X-Amz-Security-Token") != key.session:
		return errUnknown
	case signature != signatureV4(r, key.secret, day, signedHeaders):
		return errSignature
	}
	return nil
}

func signatureV4(r *http.Request, secret, day, signedHeaders string) string {
	header := r.Header.Clone()
	header.Set("Host", r.Host)
	request := []string{r.Method, r.URL.EscapedPath(), strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20")}
	for name := range strings.SplitSeq(signedHeaders, ";") {
		request = append(request, name+":"+strings.Join(strings.Fields(header.Get(name)), " "))
	}
	request = append(request, "", signedHeaders, header.Get("X-Amz-Content-Sha256"))
	scope := []string{day, awsRegion, "s3", "aws4_request"}
	signed := fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", header.Get("X-Amz-Date"), strings.Join(scope, "/"), sha256.Sum256([]byte(strings.Join(request, "\n"))))
	key := []byte("AWS4" + secret)
	for _, text := range append(scope, signed) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(text))
		key = mac.Sum(nil)
	}
	return hex.EncodeToString(key)
}

func refuseAsS3(w http.ResponseWriter, _ *http.Request, why error) {
	answer := map[error]struct {
		status        int
		code, message string
	}{
		errUnknown:   {http.StatusForbidden, "InvalidAccessKeyId", "The AWS Access Key Id you provided does not exist in our records."},
		errExpired:   {http.StatusBadRequest, "ExpiredToken", "The provided token has expired."},
		errSignature: {http.StatusForbidden, "SignatureDoesNotMatch", "The request signature we calculated does not match the signature you provided."},
		errForbidden: {http.StatusForbidden, "AccessDenied", "Access Denied"},
	}[why]
	w.WriteHeader(answer.status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", answer.code, answer.message)
}
