package archtest

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// reflectionByName is Java that looks up a class or member which no compiler has checked, and no check of an edit resolves.
var reflectionByName = regexp.MustCompile(`(\.|::)(getDeclared(Field|Method|Constructor)s?|get(Method|Constructor)s?|loadClass|(set|trySet)Accessible)\b` +
	`|(class|Class\(\)|Type\(\))\s*\.getField\(|\.getField\(\s*"|Class(\.|::)forName|java\.lang\.invoke\.|sun\.misc\.Unsafe`)

func TestReflectionByNameIsRecognized(t *testing.T) {
	for code, want := range map[string]bool{
		`type.getDeclaredField("sink")`: true, `graph.getClass().getMethod(name)`: true, `kind.getField("TOPIC")`: true,
		`Class.forName(name)`: true, `names.map(classes::loadClass)`: true,
		`frame.getMethodName()`: false, `row.getField(3)`: false, `SINK.get(factory)`: false,
	} {
		if reflectionByName.MatchString(code) != want {
			t.Errorf("%s: want %v", code, want)
		}
	}
}

func TestOnlyThePackageInternalsReflectsByName(t *testing.T) {
	launcher := os.DirFS("../../agent/launcher")
	for _, root := range []string{"java", "sql/java"} {
		err := fs.WalkDir(launcher, root, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".java") || strings.HasPrefix(name, "java/dev/waterwheel/internals/") {
				return err
			}
			code, err := fs.ReadFile(launcher, name)
			if found := reflectionByName.Find(code); found != nil {
				t.Errorf("%s has %s: declare the member in the package dev.waterwheel.internals", name, found)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
