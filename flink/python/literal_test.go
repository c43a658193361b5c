package python_test

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/python"
)

func TestTextsAreFoundWithTheirPlacesAndNames(t *testing.T) {
	for program, want := range map[string][]python.Literal{
		`x = 1`:                          nil,
		`password = "a#b"`:               {{1, 12, "password", "a#b", false}},
		"a = 'é'; connect(token='x')":    {{1, 5, "a", "é", false}, {1, 24, "token", "x", false}},
		`c["api.key"] = "x"  # why`:      {{1, 3, "", "api.key", false}, {1, 16, "api.key", "x", false}, {1, 21, "", " why", false}},
		`{"key": "x"}`:                   {{1, 2, "", "key", false}, {1, 9, "key", "x", false}},
		`t.option("password", "x")`:      {{1, 10, "", "password", false}, {1, 22, "password", "x", false}},
		`select("password", "name")`:     {{1, 8, "", "password", false}, {1, 20, "", "name", false}},
		`if name == "x": pass`:           {{1, 12, "", "x", false}},
		"\"\"\"a\n'b'\n\"\"\"\nc = 'd'":  {{1, 1, "", "a\n'b'\n", false}, {4, 5, "c", "d", false}},
		`a = rb'\'' + f"{b['c']}d{e}%s"`: {{1, 5, "a", `\'`, false}, {1, 14, "", "$d$$", true}},
		`a = "{0} {name} {x: 1}" % 'b'`:  {{1, 5, "a", "$ $ {x: 1}", true}, {1, 27, "", "b", false}},
		"a = 'open\nb = 'c'":             {{1, 5, "a", "open", false}, {2, 5, "b", "c", false}},
		"'é' '''a\nü''' 'b' 'c'":         {{1, 1, "", "é", false}, {1, 5, "", "a\nü", false}, {2, 6, "", "b", false}, {2, 10, "", "c", false}},
		"a = '''open\n":                  {{1, 5, "a", "open\n", false}},
		`"password=***"`:                 {{1, 1, "", "password=$", true}},
		`subtf"x"`:                       {{1, 6, "", "x", false}},
	} {
		if got := python.Literals(program); !slices.Equal(got, want) {
			t.Errorf("%s\ngot  %+v\nwant %+v", program, got, want)
		}
	}
}
