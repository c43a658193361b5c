package archtest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	repository = os.DirFS("../..")

	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	pageInCode  = regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	testName    = regexp.MustCompile(`\bTest[A-Z]\w+`)
)

func TestEachLinkOfTheManualLeadsSomewhere(t *testing.T) {
	for _, page := range filesLike(t, "*.md", "docs/*.md", "docs/*/*.md", "charts/*/README.md") {
		for _, m := range link.FindAllStringSubmatch(withoutCode(t, page), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			file, anchor, _ := strings.Cut(m[1], "#")
			target := page
			if file != "" {
				target = path.Join(path.Dir(page), file)
			}
			if !hasTarget(t, target, anchor) {
				t.Errorf("%s links to %s, which does not exist", page, m[1])
			}
		}
	}
}

// Words are counted as by `wc -w`. Generated pages and ADRs do not count.
func TestTheManualStaysShort(t *testing.T) {
	const limit = 56_000
	words := 0
	for _, page := range filesLike(t, "docs/*.md", "docs/*/*.md") {
		if !underAny(page, []string{"docs/adr", "docs/reference"}) {
			words += len(strings.Fields(textOf(t, page)))
		}
	}
	if words > limit {
		t.Errorf("the manual has %d words, and may have %d: cut what is said twice, and how things work inside", words, limit)
	}
}

func TestEachPageThatCodeOrChartsNameExists(t *testing.T) {
	texts := map[string]string{}
	for f := range loadRepository(t).eachGo {
		if !f.IsTest() {
			texts[f.Path] = f.Text
		}
	}
	for _, file := range filesLike(t, "charts/*/*.yaml", "charts/*/files/*.*", "charts/*/files/*/*.*", "charts/*/templates/*.*") {
		texts[file] = textOf(t, file)
	}
	for file, text := range texts {
		for _, named := range pageInCode.FindAllString(text, -1) {
			if page, anchor, _ := strings.Cut(named, "#"); !hasTarget(t, page, anchor) {
				t.Errorf("%s names %s, which does not exist", file, named)
			}
		}
	}
}

func TestEachSectionOfTheSecurityPageHasTestsThatExist(t *testing.T) {
	const list = "internal/archtest/testdata/security.txt"
	exists, declaration := map[string]bool{}, regexp.MustCompile(`(?m)^func (Test\w+)`)
	for f := range loadRepository(t).eachGo {
		for _, m := range declaration.FindAllStringSubmatch(f.Text, -1) {
			exists[m[1]] = true
		}
	}
	testsOf := sectionsOf(textOf(t, list))
	for title := range sectionsOf(textOf(t, "docs/security.md")) {
		names := testName.FindAllString(testsOf[title], -1)
		if len(names) == 0 {
			t.Errorf("%s names no test for the section %q", list, title)
		}
		for _, name := range names {
			if !exists[name] {
				t.Errorf("%s names %s, which does not exist", list, name)
			}
		}
	}
}

func loadRepository(t *testing.T) *Tree {
	t.Helper()
	tree, err := Load(t.Context(), "../..")
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func filesLike(t *testing.T, patterns ...string) (files []string) {
	t.Helper()
	for _, pattern := range patterns {
		found, err := fs.Glob(repository, pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no file is like %s: %v", pattern, err)
		}
		files = append(files, found...)
	}
	return files
}

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := fs.ReadFile(repository, file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func withoutCode(t *testing.T, page string) string {
	t.Helper()
	return codeBlock.ReplaceAllString(textOf(t, page), "")
}

// hasTarget reports whether a file exists and, unless anchor is empty, has a heading to which GitHub gives that anchor.
func hasTarget(t *testing.T, file, anchor string) bool {
	t.Helper()
	if _, err := fs.Stat(repository, file); err != nil || anchor == "" {
		return err == nil
	}
	return slices.ContainsFunc(heading.FindAllStringSubmatch(withoutCode(t, file), -1), func(m []string) bool {
		return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor
	})
}

// sectionsOf are the texts below the headings of the second level, by their titles.
func sectionsOf(page string) map[string]string {
	sections := map[string]string{}
	for _, section := range strings.Split(page, "\n## ")[1:] {
		title, text, _ := strings.Cut(section, "\n")
		sections[title] = text
	}
	return sections
}
