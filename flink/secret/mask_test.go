package secret_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink/secret"
)

// In these texts the secret stands between « and ».
var maskable = []string{
	"No suitable driver found for jdbc:postgresql://db:5432/shop?user=me&password=«hun;ter2»&ssl=true",
	"cannot reach postgres://me:«p@ss/w:rd»@db:5432/shop.",
	"cannot reach redis://:«hunter2»@cache and mongodb://me@example.org:«hunter2»@db",
	"cannot reach https://me:«hunte»…",
	"jdbc:oracle:thin:scott/«tiger»@db:1521",
	`a.PlainLoginModule required username="me" password="«hunter 2\"x»";`,
	`{"user":"me","apiKey":"«abcdef»"} {\"client_secret\":\"«abcdef»\"}`,
	"'connector' = 'jdbc', 'password' = '«it''s»', 'a' = 'b'",
	"Config{user=me, password=«hunter2», port=1} (Password: «hunter2») s3.secret-key: «abc/def+1»",
	"arguments [--user, me, --password, «hunter2»] or --db-password «hunter2» --port 1",
	"Authorization: Bearer «abc» and basic «bWU6aHVudGVyMg==»",
	"key «AKIA" + "IOSFODNN7EXAMPLE» is not known",
	"«eyJ" + "hbGciOiJIUzI1.eyJzdWIiOiIxMjM0.c2lnbmF0dXJl» has expired",
	"«-----BEGIN " + "PRIVATE KEY----- MIIE vQ== -----END PRIVATE KEY-----» is broken",
	"basic.auth.user.info=«me:hunter2» password=«$ecret(1»",

	"Running since 10:00:00Z, from s3://bucket:9000/a@b/chk-1",
	`spec.env[1].secret: the owner of this cluster does not allow it; spec.env[0].secret: "db": Kubernetes only`,
	"Unexpected token: expected a name; password=$(PASSWORD), password=******, use-token=true, https://me:$(TOKEN)@host",
	`secret "state-storage" not found: couldn't find key password in Secret a/b`,
}

func TestMask(t *testing.T) {
	for _, marked := range maskable {
		want := marked
		for strings.Contains(want, "«") {
			before, rest, _ := strings.Cut(want, "«")
			_, after, _ := strings.Cut(rest, "»")
			want = before + secret.Masked + after
		}
		if got := secret.Mask(strings.NewReplacer("«", "", "»", "").Replace(marked)); got != want {
			t.Errorf("\n got %s\nwant %s", got, want)
		}
	}
}

func knowing(values ...string) secret.Known {
	k := secret.Known{Salt: "salt"}
	for _, value := range values {
		k = k.With(secret.PrintsOf(k.Salt, value)...)
	}
	return k
}

func TestKnownSecretsAreMaskedWhereverTheyStand(t *testing.T) {
	k := knowing("correct horse\nbattery", "p@ss/wörd!", "flink", "abc")
	for text, want := range map[string]string{
		"For input string: xcorrect horse batteryx":        "For input string: x***x",
		"p@ss/wörd!p@ss/wörd! in ?a=p%40ss%2Fw%C3%B6rd%21": "*** in ?a=***",
		"shortened: correct horse b…":                      "shortened: ***…",
		"correct horses stay, and so does abc":             "correct horses stay, and so does abc",
		"user 'flink' in org.apache.flink.util, flinks":    "user '***' in org.apache.flink.util, flinks",
	} {
		if got := k.Mask(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzMask(f *testing.F) {
	for _, text := range maskable {
		f.Add(text, "hunter2hunter2")
	}
	f.Fuzz(func(t *testing.T, text, value string) {
		const planted = "Zq7Planted9x"
		if got := secret.Mask(text); len(got) > 3*len(text) || utf8.ValidString(text) && !utf8.ValidString(got) {
			t.Fatalf("%q became %q", text, got)
		}
		if got := secret.Mask(text + "\n(a) password=" + planted); strings.HasSuffix(got, planted) {
			t.Fatalf("the password is in %q", got)
		}
		value = strings.Join(strings.Fields(value), " ")
		if len(value) >= 8 && len(value) <= 4096 && utf8.ValidString(text+value) && !strings.Contains(value, "*") {
			if got := knowing(value).Mask(text + value + text); strings.Contains(got, value) {
				t.Fatalf("%q is in %q", value, got)
			}
		}
	})
}
