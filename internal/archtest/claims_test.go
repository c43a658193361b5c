package archtest

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestEachSectionOfTheSecurityPageNamesTestsThatExist(t *testing.T) {
	tree, err := Load(t.Context(), "../..")
	if err != nil {
		t.Fatal(err)
	}
	exists := map[string]bool{}
	for f := range tree.eachGo {
		for _, m := range regexp.MustCompile(`(?m)^func (Test\w+)`).FindAllStringSubmatch(f.Text, -1) {
			exists[m[1]] = true
		}
	}
	page, err := os.ReadFile("../../docs/security.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, section := range strings.Split(string(page), "\n## ")[1:] {
		title, _, _ := strings.Cut(section, "\n")
		named := regexp.MustCompile("`(Test[A-Z]\\w+)`").FindAllStringSubmatch(section, -1)
		if len(named) == 0 {
			t.Errorf("section %q names no test", title)
		}
		for _, m := range named {
			if !exists[m[1]] {
				t.Errorf("section %q names %s, which does not exist", title, m[1])
			}
		}
	}
}
