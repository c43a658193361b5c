package main

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

const shop = `package shop
type Item struct{ Name string }
type Stock interface{ Count(Item) int }
func Price(Item) int { return 0 }

type Box[T any] struct{ Content T }
type Article = Item
const Limit = 10
var Default Box[Item]
func Pack[T any](T) (b Box[T]) { return }
`

// moduleWith writes a small module, in which some files are replaced. An empty text removes a file.
func moduleWith(t *testing.T, changed map[string]string) string {
	t.Helper()
	texts := map[string]string{
		"go.mod":              "module example.com/m\ngo 1.26\n",
		"shop/shop.go":        shop,
		"till/till.go":        "package till\nfunc Open() {}\n",
		"shop/internal/db.go": "package internal\nfunc Query() {}\n",
		"cmd/main.go":         "package main\nfunc Run() {}\nfunc main() {}\n",
	}
	maps.Copy(texts, changed)
	files, dir := fstest.MapFS{}, t.TempDir()
	for name, text := range texts {
		if text != "" {
			files[name] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCheckFailsOnlyOnABreak(t *testing.T) {
	file := filepath.Join(t.TempDir(), "released.gz")
	if err := save(t.Context(), moduleWith(t, nil), file); err != nil {
		t.Fatal(err)
	}
	edit := func(old, with string) map[string]string {
		return map[string]string{"shop/shop.go": strings.Replace(shop, old, with, 1)}
	}
	for name, c := range map[string]struct {
		changed map[string]string
		want    string // in the error; empty: there is none
	}{
		"nothing changes":           {},
		"a new field":               {changed: edit("Name string", "Name, Color string")},
		"internal code and command": {changed: map[string]string{"shop/internal/db.go": "", "cmd/main.go": ""}},
		"a function is renamed":     {edit("Price", "Cost"), "example.com/m/shop: Price: removed"},
		"a result changes":          {edit("Price(Item) int", "Price(Item) int64"), "Price: changed"},
		"an interface grows":        {edit("Count(Item) int", "Count(Item) int; Clear()"), "Stock.Clear: added"},
		"a struct gets a slice":     {edit("Name string", "Name string; Tags []string"), "Item: old is comparable, new is not"},
		"a constant changes":        {edit("Limit = 10", "Limit = 11"), "Limit: value changed"},
		"a package is removed":      {map[string]string{"till/till.go": ""}, "example.com/m/till: removed"},
		"a package is broken":       {edit("return 0", "return"), "does not compile"},
	} {
		t.Run(name, func(t *testing.T) {
			err := check(t.Context(), moduleWith(t, c.changed), file)
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestTheReleasedAPICanBeRead(t *testing.T) {
	api, err := readAPI(filepath.Base(releasedFile))
	if err != nil {
		t.Fatal(err)
	}
	if store := api["github.com/waterwheel-io/waterwheel/hub/store"]; store == nil || store.Scope().Lookup("Open") == nil {
		t.Errorf("its %d packages lack store.Open", len(api))
	}
}
