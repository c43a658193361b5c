//go:build long && linux

package logins

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/internal/cloudpages"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// failsWithin is a minute for the login, and one for the JobManager's start on a busy machine.
const failsWithin = 2 * time.Minute

// keptInStatus is how many bytes of a cause are left in a status, after the words about its container.
const keptInStatus = 200

// providersOneByOne is the list that release 1.0.0 gave to its runs.
const providersOneByOne = `flink.settings={"fs.s3a.aws.credentials.provider": "org.apache.hadoop.fs.s3a.TemporaryAWSCredentialsProvider,` +
	`org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider,com.amazonaws.auth.EnvironmentVariableCredentialsProvider,` +
	`com.amazonaws.auth.WebIdentityTokenCredentialsProvider,org.apache.hadoop.fs.s3a.auth.IAMInstanceCredentialsProvider"}`

// brokenLogin is a login with one fault, and the row that must explain it.
type brokenLogin struct {
	name    string
	login   cloudpages.Login
	setUp   setUp  // nil: that of the working login
	values  string // for Helm's --set-json
	user    int
	refusal error // what the storage must answer; nil: it is not asked

	row, advice string
}

var brokenLogins = []brokenLogin{
	{name: "no login", login: cloudpages.PodIdentity, setUp: blockMetadata, row: "service-no-login", advice: "docs/operations/eks.md"},
	{name: "not trusted", login: cloudpages.IRSA, setUp: giveIRSA("another role"), row: "service-no-login", advice: "eks.amazonaws.com/role-arn"},
	{name: "agent blocked", login: cloudpages.PodIdentity, setUp: blockPodIdentity, row: "service-no-login", advice: "docs/operations/eks.md"},
	{name: "providers one by one", login: cloudpages.PodIdentity, values: providersOneByOne, row: "service-no-login", advice: "fs.s3a.aws.credentials.provider"},
	{name: "providers one by one", login: cloudpages.NodeRole, values: providersOneByOne, row: "service-no-login", advice: "fs.s3a.aws.credentials.provider"},
	{name: "wrong secret", login: cloudpages.AWSKeys, setUp: giveWrongAWSKeys, refusal: errSignature, row: "storage-denied", advice: "docs/operations/eks.md"},
	{name: "expired", login: cloudpages.PodIdentity, refusal: errExpired, row: "storage-denied", advice: "docs/operations/eks.md"},
	{name: "no permission", login: cloudpages.IRSA, refusal: errForbidden, row: "storage-denied", advice: "docs/operations/eks.md"},
	{name: "user without a name", login: cloudpages.AWSKeys, user: 9999, setUp: nameHadoopsUser, row: "user-without-name", advice: "9999"},

	{name: "metadata blocked", login: cloudpages.WorkloadIdentity, setUp: blockMetadata, row: "service-cloud-metadata", advice: "networkPolicy.metadata"},
	{name: "not bound", login: cloudpages.WorkloadIdentity, setUp: giveWorkloadIdentity(false), row: "service-no-login", advice: "docs/operations/gke.md"},
	{name: "expired", login: cloudpages.WorkloadIdentity, refusal: errExpired, row: "storage-denied", advice: "docs/operations/gke.md"},
	{name: "no permission", login: cloudpages.WorkloadIdentity, refusal: errForbidden, row: "storage-denied", advice: "roles/storage.objectUser"},

	{name: "no login", login: cloudpages.AzureKey, values: `tenants=[{"name": "default", "namespace": "streams"}]`, row: "service-no-login", advice: "docs/operations/aks.md"},
	{name: "wrong key", login: cloudpages.AzureKey, setUp: giveAzureKey("another key"), refusal: errSignature, row: "storage-denied", advice: "docs/operations/aks.md"},
	{name: "metadata blocked", login: cloudpages.ManagedIdentity, setUp: blockMetadata, row: "service-cloud-metadata", advice: "networkPolicy.metadata"},
	{name: "not assigned", login: cloudpages.ManagedIdentity, setUp: giveManagedIdentity("another"), row: "service-no-login", advice: "oauth2.client.id"},
	{name: "expired", login: cloudpages.ManagedIdentity, refusal: errExpired, row: "storage-denied", advice: "docs/operations/aks.md"},
	{name: "no permission", login: cloudpages.ManagedIdentity, refusal: errForbidden, row: "storage-denied", advice: "Storage Blob Data Contributor"},
}

func blockMetadata(t *testing.T, _ *cloud) {
	t.Helper()
	dropPacketsTo(t, cloudpages.MetadataAddress)
}

func blockPodIdentity(t *testing.T, c *cloud) {
	t.Helper()
	associatePodIdentity(t, c)
	dropPacketsTo(t, cloudpages.PodIdentityAddress)
}

func giveWrongAWSKeys(t *testing.T, c *cloud) {
	t.Helper()
	giveAWSKeys(t, c)
	c.secret["AWS_SECRET_ACCESS_KEY"] = "another"
}

// nameHadoopsUser shows that Hadoop's own variable is no cure for a user without a name.
func nameHadoopsUser(t *testing.T, c *cloud) {
	t.Helper()
	giveAWSKeys(t, c)
	c.injected = []string{"HADOOP_USER_NAME=flink"}
}

// A JobManager opens the storage when it begins to lead, and ends if it cannot.
func TestABrokenLoginFailsSoonAndFindsItsRow(t *testing.T) {
	kubeconfig := startAPIServer(t)
	for _, broken := range brokenLogins {
		t.Run(nameOf(broken.login)+"/"+broken.name, func(t *testing.T) {
			c := newCloud()
			c.fault = broken.refusal
			storages[broken.login.Page](t, c)
			if broken.setUp == nil {
				broken.setUp = workingLogins[broken.login]
			}
			broken.setUp(t, c)
			c.helmArgs = append(c.helmArgs, "--set-json", broken.values)
			r := newRun(t, broken.login, c, kubeconfig)
			r.node.user = broken.user
			message := waitForEnd(t, r.node.start(t, r.objects.JobManager.Spec.Template.Spec))

			if err := c.refused(); !errors.Is(err, broken.refusal) {
				t.Errorf("the storage has refused %v, want %v", err, broken.refusal)
			}
			words := joblog.CauseOfEnd(message)
			words = words[:min(len(words), keptInStatus)]
			v := failure.Classify([]failure.Link{{Message: words}}, failure.InLog)
			if v.ID != broken.row || !v.OfLogin() || !strings.Contains(v.Sentence, broken.advice) {
				t.Errorf("%q finds %+v, want the row %s with %q. The whole message is:\n%s", words, v, broken.row, broken.advice, message)
			}
		})
	}
}

// waitForEnd returns the message of a JobManager that ends in time.
func waitForEnd(t *testing.T, jobManager *pod) string {
	t.Helper()
	began := time.Now()
	select {
	case <-jobManager.ended:
		t.Logf("the JobManager has ended after %.0f s", time.Since(began).Seconds())
	case <-time.After(failsWithin):
		t.Fatalf("the JobManager still tries after %s", failsWithin)
	}
	return jobManager.terminationMessage(t)
}
