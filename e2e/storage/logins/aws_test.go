//go:build long && linux

package logins

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

// What eks.md names.
const (
	awsRegion = "eu-west-1"
	awsRole   = "arn:aws:iam::111122223333:role/flink-state"
)

func giveAWSKeys(t *testing.T, c *cloud) {
	t.Helper()
	key := c.issueKey()
	c.secret = map[string]string{"AWS_ACCESS_KEY_ID": key.id, "AWS_SECRET_ACCESS_KEY": key.secret}
	dropPacketsTo(t, cloudpages.MetadataAddress)
}

// giveIRSA lets STS trust the pods' accounts for one role.
func giveIRSA(trustedRole string) setUp {
	return func(t *testing.T, c *cloud) {
		t.Helper()
		file, tokens := projectToken(t)
		c.injected = append(awsRegionVariables(), "AWS_ROLE_ARN="+awsRole, "AWS_WEB_IDENTITY_TOKEN_FILE="+file)
		c.hosts["sts."+awsRegion+".amazonaws.com"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, err := tokens.check(r.FormValue("WebIdentityToken"))
			if err != nil || r.FormValue("Action") != "AssumeRoleWithWebIdentity" || r.FormValue("RoleArn") != trustedRole {
				w.WriteHeader(http.StatusForbidden)
				fmt.Fprint(w, "<ErrorResponse><Error><Type>Sender</Type><Code>AccessDenied</Code>"+
					"<Message>Not authorized to perform sts:AssumeRoleWithWebIdentity</Message></Error></ErrorResponse>")
				return
			}
			key := c.issueTemporary()
			fmt.Fprintf(w, "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s</AccessKeyId>"+
				"<SecretAccessKey>%s</SecretAccessKey><SessionToken>%s</SessionToken><Expiration>%s</Expiration>"+
				"</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>",
				key.id, key.secret, key.session, key.expires.UTC().Format(time.RFC3339))
		})
		dropPacketsTo(t, cloudpages.MetadataAddress)
	}
}

// associatePodIdentity does what EKS does to the pods of an account with an association. It returns who knows their tokens.
func associatePodIdentity(t *testing.T, c *cloud) *authority {
	t.Helper()
	file, tokens := projectToken(t)
	c.injected = append(awsRegionVariables(),
		"AWS_CONTAINER_CREDENTIALS_FULL_URI=http://"+cloudpages.PodIdentityAddress+"/v1/credentials", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE="+file)
	dropPacketsTo(t, cloudpages.MetadataAddress)
	return tokens
}

func givePodIdentity(t *testing.T, c *cloud) {
	t.Helper()
	tokens := associatePodIdentity(t, c)
	serveSource(t, cloudpages.PodIdentityAddress, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := tokens.check(r.Header.Get("Authorization")); err != nil || r.URL.Path != "/v1/credentials" {
			http.Error(w, "Service account token cannot be verified", http.StatusBadRequest)
			return
		}
		answerAWSKey(w, c.issueTemporary())
	}))
}

// giveNodeRole serves only version 2 of the instance's metadata, which wants a session's token with each request.
func giveNodeRole(t *testing.T, c *cloud) {
	t.Helper()
	c.life = 80 * time.Second // AWS's client asks this source only every 50 s to 70 s, even if its key expires sooner.
	const roles = "GET /latest/meta-data/iam/security-credentials/"
	session := rand.Text()
	serveSource(t, cloudpages.MetadataAddress, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch call := r.Method + " " + r.URL.Path; {
		case call == "PUT /latest/api/token":
			fmt.Fprint(w, session)
		case r.Header.Get("X-Aws-Ec2-Metadata-Token") != session:
			w.WriteHeader(http.StatusUnauthorized)
		case call == roles:
			fmt.Fprint(w, "node")
		case call == roles+"node":
			answerAWSKey(w, c.issueTemporary())
		default:
			http.NotFound(w, r)
		}
	}))
}

func answerAWSKey(w http.ResponseWriter, key credential) {
	answerJSON(w, http.StatusOK, map[string]any{
		"AccessKeyId": key.id, "SecretAccessKey": key.secret, "Token": key.session, "Expiration": key.expires.UTC().Format(time.RFC3339),
	})
}

// awsRegionVariables come with both IRSA and Pod Identity.
func awsRegionVariables() []string {
	return []string{"AWS_STS_REGIONAL_ENDPOINTS=regional", "AWS_DEFAULT_REGION=" + awsRegion, "AWS_REGION=" + awsRegion}
}

// projectToken keeps a valid token of a service account in a file, as the kubelet does. A client has to read the file again.
func projectToken(t *testing.T) (file string, tokens *authority) {
	t.Helper()
	tokens = newAuthority()
	file = writeFile(t, filepath.Join(t.TempDir(), "token"), []byte(tokens.issueTemporary().id))
	ended := make(chan struct{})
	t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		for tick := time.Tick(time.Second); t.Context().Err() == nil; <-tick {
			if err := replaceFile(file, []byte(tokens.issueTemporary().id)); err != nil {
				t.Error(err)
			}
		}
	}()
	return file, tokens
}
