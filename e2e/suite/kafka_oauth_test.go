//go:build e2e && !kind

package suite

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

var allowedTokenURL = regexp.MustCompile(`-D[\w.]+\.allowed\.urls=`)

// optionsThatAllow are the options of Java that the manual gives for a token endpoint.
func optionsThatAllow(t *testing.T, url string) (options []string) {
	t.Helper()
	for _, property := range allowedTokenURL.FindAllString(tutorialPage(t, "connectors.md"), -1) {
		options = append(options, property+url)
	}
	return options
}

// hasKafkaClient4 reports whether the connector's client calls only the token endpoints that are listed.
func hasKafkaClient4() bool { return flinkVersion != "1.20" && flinkVersion != "2.0" }

// startIssuer serves signed tokens at /token, and their key at /keys.
func startIssuer(t *testing.T) (url string) {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	framework.Must(t, err)
	encode := base64.RawURLEncoding.EncodeToString
	claims := fmt.Appendf(nil, `{"sub":"job","aud":"kafka","iat":%d,"exp":%d}`, time.Now().Unix(), time.Now().Add(time.Hour).Unix())
	token := encode([]byte(`{"alg":"RS256","kid":"1"}`)) + "." + encode(claims)
	sum := sha256.Sum256([]byte(token))
	signature, err := rsa.SignPKCS1v15(nil, key, crypto.SHA256, sum[:])
	framework.Must(t, err)
	mux := http.NewServeMux()
	mux.HandleFunc("POST /token", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"access_token":"%s.%s"}`, token, encode(signature))
	})
	mux.HandleFunc("GET /keys", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"keys":[{"kty":"RSA","kid":"1","n":%q,"e":"AQAB"}]}`, encode(key.N.Bytes()))
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// A jar gets Kafka's plain client, and SQL on Flink 2 the shaded one. Each reads the property under another name.
func TestKafkaClientsFetchAnOAuthToken(t *testing.T) {
	endpoint, brokers := startIssuer(t)+"/token", framework.FreeAddress(t, "127.0.0.1")
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	for _, compiled := range []bool{false, true} {
		classPath := strings.Join(append(kafkaJars(t, compiled), filepath.Join(flinkLib, "*")), ":")
		login := func(options []string) ([]byte, error) {
			args := slices.Concat(options, []string{"-XX:TieredStopAtLevel=1", "-cp", classPath, "testdata/KafkaLogin.java", brokers, endpoint})
			return exec.CommandContext(t.Context(), jdk.Java, args...).CombinedOutput()
		}
		if out, err := login(optionsThatAllow(t, endpoint)); err != nil {
			t.Errorf("compiled: %t; the login fails with the options of the manual: %v\n%s", compiled, err, out)
		}
		out, err := login(nil)
		if (err != nil) != hasKafkaClient4() {
			t.Fatalf("compiled: %t; the login without options ends with %v\n%s", compiled, err, out)
		}
		if err != nil {
			cause := failure.Innermost(failure.Parse(string(out)))
			t.Log(cause.Message)
			says(t, failure.ClassifyCause(&cause, failure.AtRunning).Sentence, optionsThatAllow(t, "URL")...)
		}
	}
}

func TestKafkaLoginWithOAuth(t *testing.T) {
	env, issuer := setup(t), startIssuer(t)
	const listener, oauth = "listener.name.sasl_plaintext.oauthbearer.", "org.apache.kafka.common.security.oauthbearer.OAuthBearer"
	broker := startKafka(t, env, kafka.Options{
		Topics: []string{"in"}, JavaOptions: optionsThatAllow(t, issuer+"/keys"),
		Properties: []string{
			"sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.expected.audience=kafka", "sasl.oauthbearer.jwks.endpoint.url=" + issuer + "/keys",
			listener + "sasl.jaas.config=" + oauth + "LoginModule required;",
			listener + "sasl.server.callback.handler.class=" + oauth + "ValidatorCallbackHandler",
		},
	})
	broker.Send(t, "in", `{"id":7}`)
	job := jobWithKafka(t, env, "oauth", fmt.Sprintf(`CREATE TABLE src (id INT) WITH (
  'connector' = 'kafka', 'topic' = 'in', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset', 'properties.bootstrap.servers' = '%s',
  'properties.security.protocol' = 'SASL_PLAINTEXT', 'properties.sasl.mechanism' = 'OAUTHBEARER',
  'properties.sasl.oauthbearer.token.endpoint.url' = '%s/token',
  'properties.sasl.login.callback.handler.class' = '%[3]sLoginCallbackHandler',
  'properties.sasl.jaas.config' = '%[3]sLoginModule required clientId="job" clientSecret="$(%s)";');
%sINSERT INTO seen SELECT * FROM src;`, broker.SASL, issuer, oauth, kafka.PasswordVariable, printedTable("seen", "id INT")))
	if hasKafkaClient4() {
		job.Apply(t)
		job.WaitWhy(t, "spec.javaOptions")
		t.Log(env.Run(t, "why", job.Name))
		job.Spec.JavaOptions = append(job.Spec.JavaOptions, optionsThatAllow(t, issuer+"/token")...)
	}
	job.Apply(t)
	job.WaitReady(t)
	waitPrinted(t, env, job, "seen> +I[7]")
	if hasKafkaClient4() {
		job.Spec.SQL = strings.Replace(job.Spec.SQL, "/token", "/unlisted", 1)
		checkEdit(t, env, job, append(optionsThatAllow(t, "URL"), "exit status 2", "calls only a listed token endpoint")...)
	}
}
