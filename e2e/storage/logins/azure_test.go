//go:build long && linux

package logins

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/internal/adls"
	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
)

// What aks.md names.
const (
	azureAccount  = "acmestate"
	azureClientID = "CLIENT_ID"
)

const azureKey = "the key of the test's account"

func startDataLake(t *testing.T, c *cloud) {
	t.Helper()
	judge := func(r *http.Request) error {
		switch given := r.Header.Get("Authorization"); {
		case strings.HasPrefix(given, "Bearer "):
			return c.checkBearer(r)
		case given != adls.SharedKey(r, azureAccount, []byte(azureKey)):
			return errSignature
		}
		return nil
	}
	c.hosts[azureAccount+".dfs.core.windows.net"] = c.guard(&adls.Server{}, judge, refuseAsAzure)
}

// refuseAsAzure also has its message in the line of the status, since the answer to a HEAD has no body.
func refuseAsAzure(w http.ResponseWriter, r *http.Request, why error) {
	status, code := http.StatusUnauthorized, "InvalidAuthenticationInfo"
	message := "Server failed to authenticate the request. Please refer to the information in the www-authenticate header."
	switch {
	case errors.Is(why, errSignature):
		status, code = http.StatusForbidden, "AuthenticationFailed"
		message = "Server failed to authenticate the request. Make sure the value of Authorization header is formed correctly including the signature."
	case errors.Is(why, errForbidden):
		status, code = http.StatusForbidden, "AuthorizationPermissionMismatch"
		message = "This request is not authorized to perform this operation using this permission."
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "HTTP/1.1 %d %s\r\nx-ms-error-code: %s\r\nConnection: close\r\n\r\n", status, message, code)
	if r.Method != http.MethodHead {
		fmt.Fprintf(conn, `{"error":{"code":%q,"message":%q}}`, code, message)
	}
}

func giveAzureKey(key string) setUp {
	return func(t *testing.T, c *cloud) {
		t.Helper()
		c.secret = map[string]string{"AZURE_STORAGE_KEY": base64.StdEncoding.EncodeToString([]byte(key))}
		dropPacketsTo(t, cloudpages.MetadataAddress)
	}
}

// giveManagedIdentity serves the metadata of a node that has one identity.
func giveManagedIdentity(clientID string) setUp {
	return func(t *testing.T, c *cloud) {
		t.Helper()
		serveSource(t, cloudpages.MetadataAddress, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path != "/metadata/identity/oauth2/token" || r.Header.Get("Metadata") != "true":
				http.NotFound(w, r)
			case r.FormValue("client_id") != clientID:
				answerJSON(w, http.StatusBadRequest, map[string]any{"error": "invalid_request", "error_description": "Identity not found"})
			default:
				token := c.issueTemporary()
				answerJSON(w, http.StatusOK, map[string]any{
					"access_token": token.id, "token_type": "Bearer",
					"expires_in": fmt.Sprint(c.life.Seconds()), "expires_on": fmt.Sprint(token.expires.Unix()),
				})
			}
		}))
	}
}
