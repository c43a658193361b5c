package failure

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	noLogin         = "service-no-login" // A source of credentials can be away for a while, so such a job is tried again.
	userWithoutName = "user-without-name"
)

// OfLogin reports whether the job cannot log in to a cloud's storage.
func (v Verdict) OfLogin() bool {
	return slices.Contains([]string{noLogin, userWithoutName, "service-cloud-metadata", "storage-denied"}, v.ID)
}

// noLoginRows are about a client that gets no credentials. They have no classes, since only a text is kept of a pod's end.
// The errors of AWS quote each other, so their order matters.
var noLoginRows = []Row{
	{
		ID: noLogin, Tells: true,
		Texts: []string{"Not authorized to perform sts:AssumeRoleWithWebIdentity", "No OpenIDConnect provider found"},
		Kind:  Transient,
		Sentence: "AWS refuses the role of the job's service accounts; correct their annotation eks.amazonaws.com/role-arn, " +
			"or let that role trust both accounts, see docs/operations/eks.md",
	},
	{
		ID: noLogin, Tells: true,
		Texts: []string{"No AWS Credentials provided by", "Unable to load AWS credentials from any provider"},
		Kind:  Transient,
		Sentence: "the job gets no credentials for AWS; give it keys, or a role by Pod Identity or IRSA, " +
			"or set tenants[].networkPolicy.metadata: true for its node's role, see docs/operations/eks.md",
	},
	{
		ID: noLogin, Tells: true,
		Texts: []string{"You must specify a value for roleArn and roleSessionName"},
		Kind:  Transient,
		Sentence: "S3's client expects IRSA, and the job's service accounts have no role; " +
			"remove fs.s3a.aws.credentials.provider if it is set, and restart the job",
	},
	{
		ID: noLogin, Tells: true,
		Texts: []string{"GET http://169.254.169.254/computeMetadata"},
		Kind:  Transient,
		Sentence: "Google's metadata server refuses a token; enable Workload Identity, and let the job's service accounts use " +
			"the account in their annotation iam.gke.io/gcp-service-account, see docs/operations/gke.md",
	},
	{
		ID: noLogin, Tells: true,
		Texts: []string{`"error_description":"Identity not found"`},
		Kind:  Transient,
		Sentence: "the job's node lacks the managed identity in fs.azure.account.oauth2.client.id; correct that option, " +
			"or assign the identity to the nodes, see docs/operations/aks.md",
	},
	{
		ID: noLogin, Tells: true,
		Texts:    []string{"Failure to initialize configuration"}, // Azure's client says no more if it has no key.
		Kind:     Transient,
		Sentence: "the job has no login for its Azure storage account; set its fs.azure.account.key, or a managed identity, see docs/operations/aks.md",
	},
	{
		ID: userWithoutName, Tells: true,
		Texts:    []string{"invalid null input: name"},
		Kind:     Permanent,
		Sentence: "the storage's plugin needs a name for the user of its process; add that user, in pods 9999, to /etc/passwd of the image",
	},
}

// What each cloud's storage says when it refuses a login.
var (
	deniedByS3    = []string{"Service: Amazon S3; Status Code: 403", "Service: Amazon S3; Status Code: 400; Error Code: ExpiredToken"}
	deniedByGCS   = []string{"does not have storage.", `"message" : "Invalid Credentials"`}
	deniedByAzure = []string{"Server failed to authenticate the request", "This request is not authorized to perform this operation"}
)

const s3DeniedSentence = "the state storage refuses the credentials; correct the keys, which in Kubernetes are in stateStorage.credentialsSecret, " +
	"or the permissions of their user or role, see docs/operations/eks.md"

// deniedLoginRows are about credentials that a cloud's storage refuses. They follow the rows for what a job itself reads or writes.
var deniedLoginRows = []Row{
	{
		ID: "service-denied", Tells: true,
		Texts:    slices.Concat(deniedByGCS, deniedByAzure),
		By:       flink.ByJob,
		Kind:     Permanent,
		Sentence: "a system that the job reads or writes denies it access: the credentials for that system are wrong, expired or lack rights; renew them",
	},
	{ID: "storage-denied", Texts: deniedByS3, By: flink.ByState, Kind: Permanent, Sentence: s3DeniedSentence},
	{ID: "storage-denied", Texts: deniedByS3, Where: []Where{InLog}, Kind: Permanent, Sentence: s3DeniedSentence},
	{
		ID: "storage-denied", Tells: true,
		Texts:    deniedByGCS,
		Kind:     Permanent,
		Sentence: "the state storage refuses the job's token; give its service accounts roles/storage.objectUser on the bucket, see docs/operations/gke.md",
	},
	{
		ID: "storage-denied", Tells: true,
		Texts: deniedByAzure,
		Kind:  Permanent,
		Sentence: "the state storage refuses the credentials; correct fs.azure.account.key, or give the managed identity the role " +
			"Storage Blob Data Contributor, see docs/operations/aks.md",
	},
}

// LoginExcerpt is what a stack trace says about a failed login, from the words by which the table knows it to the end of that
// message. Clients put long paths and class names before them. It is empty if the trace has no such words.
func LoginExcerpt(trace string) string {
	for _, r := range slices.Concat(noLoginRows, deniedLoginRows) {
		for _, text := range r.Texts {
			if at := strings.Index(trace, text); at >= 0 {
				message, _, _ := strings.Cut(trace[at:], "\n\t")
				return OneLine(message)
			}
		}
	}
	return ""
}
