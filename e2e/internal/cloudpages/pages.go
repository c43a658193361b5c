package cloudpages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Addresses at which pods get credentials.
const (
	MetadataAddress    = "169.254.169.254"
	PodIdentityAddress = "169.254.170.23"
)

// Login is a section of a page.
type Login struct {
	Page    string // below docs/operations
	Heading string
	Source  string // the address that gives out its credentials; empty: it needs none of the node's addresses
}

// The logins that the manual names.
var (
	AWSKeys          = Login{"eks.md", "Keys", ""}
	IRSA             = Login{"eks.md", "IRSA", ""}
	PodIdentity      = Login{"eks.md", "Pod Identity", PodIdentityAddress}
	NodeRole         = Login{"eks.md", "The node's role", MetadataAddress}
	WorkloadIdentity = Login{"gke.md", "Workload Identity", MetadataAddress}
	AzureKey         = Login{"aks.md", "Key", ""}
	ManagedIdentity  = Login{"aks.md", "Managed identity", MetadataAddress}
)

// All lists each login.
func All() []Login {
	return []Login{AWSKeys, IRSA, PodIdentity, NodeRole, WorkloadIdentity, AzureKey, ManagedIdentity}
}

// HelmArgs pass the values at the top of the page, and then those of the login. root is the repository's directory.
func (l Login) HelmArgs(t *testing.T, root string) (args []string) {
	t.Helper()
	for _, heading := range []string{"", l.Heading} {
		file := filepath.Join(t.TempDir(), "values.yaml")
		if err := os.WriteFile(file, []byte(Block(t, root, l.Page, heading, "yaml")), 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, "-f", file)
	}
	return args
}

// Block is the first block of code in a language in one section of a page. An empty heading means the page's top.
func Block(t *testing.T, root, page, heading, language string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "docs/operations", page))
	if err != nil {
		t.Fatal(err)
	}
	section := string(text)
	if heading != "" {
		_, section, _ = strings.Cut(section, "# "+heading+"\n")
	}
	section, _, _ = strings.Cut(section, "\n##")
	_, block, _ := strings.Cut(section, "```"+language+"\n")
	block, _, isClosed := strings.Cut(block, "```")
	if !isClosed {
		t.Fatalf("the section %q of %s has no block of %s", heading, page, language)
	}
	return block
}
