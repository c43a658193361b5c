package secret

import (
	"strings"
	"testing"
)

const plainLogin = "org.apache.kafka.common.security.plain.PlainLoginModule required "

// The tokens are put together here, so that no scanner takes this file for a leak.
func TestEachFormIsFoundAnywhere(t *testing.T) {
	long := strings.Repeat("Ab1", 15)
	for what, text := range map[string]string{
		"an AWS access key": "AKIA" + strings.Repeat("Z", 16), "a private key": "-----BEGIN RSA PRIVATE" + " KEY-----",
		"a JSON Web Token": "eyJ" + long + ".eyJ" + long + ".x", "a GitHub token": "ghp_" + long, "a GitLab token": "glpat-" + long,
		"a Slack token": "xoxb-" + long, "a Google API key": "AIza" + long, "a Google OAuth token": "ya29." + long,
		"a Stripe key": "sk_live_" + long, "an Azure storage key": "AccountKey=" + long, "a signed URL": "?X-Amz-Signature=" + long,
		"an authorization header": "Bearer " + long, "a URL with a password": "https://a:" + "b@c",
	} {
		if InValue("é "+text) != what || InProse("-- "+text) != what {
			t.Errorf("%q is not found as %s", text, what)
		}
	}
}

// Each case has a gap for its secret, and is tried with literals and with a variable.
func TestAnOptionHasASecretUnlessItRefersToOne(t *testing.T) {
	for _, c := range [][2]string{
		{"password", "§"},
		{"PGPASSWORD", "§"},
		{"MYSQL_PWD", "§"},
		{"DB_PASS", "§"},
		{"aws.credentials.basic.secretkey", "§"},
		{"hadoop.fs.azure.account.key.north.dfs.core.windows.net", "§"},
		{"fs.azure.account.oauth2.client.secret.north.dfs.core.windows.net", "§"},
		{"fs.azure.sas.fixed.token.north.blob.core.windows.net", "§"},
		{"credentials.key", "§"},
		{"properties.ssl.keystore.key", "§"},
		{"avro-confluent.basic-auth.user-info", "reader:§"},
		{"properties.basic.auth.user.info", "$(USER):§"},
		{"credential", "$(CLIENT):§"},
		{"REGISTRY_AUTH", "reader:§"},
		{"header.Authorization", "Bearer §"},
		{"properties.sasl.jaas.config", "§"},
		{"properties.sasl.jaas.config", plainLogin + `username="$(USER)" password="§";`},
		{"properties.sasl.jaas.config", plainLogin + `username=\"job\" password=\"§\";`},
		{"KAFKA_JAAS", plainLogin + "username='job'\n  password = '§';"},
		{"KAFKA_JAAS", plainLogin + "username=job password=§;"},
		{"sasl.jaas.config", `a.OAuthBearerLoginModule required clientId="a" clientSecret="§";`},
		{"url", "jdbc:postgresql://db/shop?user=$(USER)&password=§&ssl=true"},
		{"url", "jdbc:sqlserver://db:1433;trustStorePassword=§;a=b"},
		{"url", "jdbc:oracle:thin:app/§@db:1521/shop"},
		{"uri", "mongodb://$(USER):§@db"},
		{"uri", "redis://:§@cache"},
		{"url", "https://api.example.org/v1?access_token=§"},
		{"JAVA_TOOL_OPTIONS", "-Dsite=$(SITE) -Djavax.net.ssl.keyStorePassword=§"},
		{"JDK_JAVA_OPTIONS", "-Dtoken=§ -Xss1m"},
		{"", "-javaagent:a.jar=port=1,apiKey=§"},
		{"", "--conf=password=§"},
		{"", `{"user": "a", "password": "§"}`},
		{"", "db:\n  password: § # of the shop"},
		{"", "db.password = §"},
		{"", "curl -u reader:§ https://example.org"},
		{"", "load --password § --fast"},
		{"", "CREATE TABLE t (a INT) WITH ('password' = '§')"},
	} {
		for value, want := range map[string]bool{"made-up-1": true, "$ecret!7": true, "secret": true, "$(P)": false, "${P}": false} {
			if text := strings.ReplaceAll(c[1], "§", value); (InOption(c[0], text) != "") != want {
				t.Errorf("%s = %s: want secret = %t", c[0], text, want)
			}
		}
	}
}

func TestOrdinaryOptionsHaveNoSecret(t *testing.T) {
	for _, c := range [][2]string{
		{"password", ""},
		{"--use-token", "TRUE"},
		{"fields.password.length", "128"},
		{"key.fields", "token;password"},
		{"bypass", "cache"},
		{"auth", "keycloak:8080"},
		{"auth", "https://login.example.org"},
		{"basic-auth.credentials-source", "USER_INFO"},
		{"GOOGLE_APPLICATION_CREDENTIALS", "/var/run/keys/job.json"},
		{"sasl.jaas.config", "software.amazon.msk.auth.iam.IAMLoginModule required;"},
		{"sasl.jaas.config", `a.Krb5LoginModule required useKeyTab=true storePass=false keyTab="/a.keytab" principal="a@B";`},
		{"url", "jdbc:sqlserver://db:1433;user=app@north"},
		{"url", "jdbc:mysql://db/shop?password=&user=a"},
		{"url", "jdbc:sqlserver://db;password={$(P)};a=b"},
		{"url", "jdbc:sqlserver://db;password={db_password};a={b}"},
		{"sasl.jaas.config", `a.OAuthBearerLoginModule required clientId="unused" clientSecret="unused";`},
		{"fs.azure.account.oauth2.client.id.secret.dfs.core.windows.net", "1234"},
		{"table-name", "(SELECT id FROM coins WHERE token = 'BTC') AS c"},
		{"servers", "token:9092,secret:9092"},
		{"id", "arn:aws:secretsmanager:eu-west-1:1:secret:shop"},
		{"JAVA_TOOL_OPTIONS", "-Dpassword= -Djava.security.auth.login.config=/etc/jaas.conf"},
		{"", `load --password "$DB_PASSWORD"`},
		{"", "--password is required"},
		{"", "password: comes from the environment"},
		{"", "password=[^&]*"},
		{"", "${DB_PASSWORD:-}"},
		{"", `{"password": {"type": "string"}}`},
		{"", "SELECT 1 FROM a, b WHERE a.password=b.password AND token = 'BTC'"},
	} {
		if what := InOption(c[0], c[1]); what != "" {
			t.Errorf("%s = %s is taken for %s", c[0], c[1], what)
		}
	}
}

func TestProseHasASecretOnlyWithItsStructure(t *testing.T) {
	for text, want := range map[string]bool{
		"-- password: ask Ann":                       false,
		"-- basic transformations/aggregations":      false,
		"-- Bearer authentication/authorization":     false,
		"-- such as postgres://user:password@host":   false,
		"-- WHERE token = 'BTC'":                     false,
		"-- 'password' = '<yours>'":                  false,
		"password=hidden-by-us":                      false,
		`"password":"gone"`:                          false,
		"https://%?token=%":                          false,
		`https://example.org/\?token=([a-z0-9]+)`:    false,
		`https://([^:]+):([^@]+)@`:                   false,
		"https://user:***@":                          false,
		"-- 'password' = 'made-up-1',":               true,
		"-- SET s3.secret-key = made-up-1;":          true,
		"-- " + plainLogin + `password="made-up-1";`: true,
		"jdbc:mysql://db/shop?password=made-up-1":    true,
		"jdbc:sqlserver://db;password={made;up}":     true,
		"Basic YTptYWRlLXVw":                         true,
	} {
		if what := InProse(text); (what != "") != want {
			t.Errorf("%s: found %q, want secret = %t", text, what, want)
		}
	}
}

func TestASecretInAFileHasItsLine(t *testing.T) {
	for text, line := range map[string]int{
		"# password: see the vault\nuser=a\n":                               0,
		"SELECT a FROM t\nWHERE token='BTC'":                                0,
		"sasl.jaas.config=a.IAMLoginModule required;":                       0,
		"user=a\r\n#password=made-up-1\r\n":                                 2,
		"CREATE TABLE t (a INT) WITH (\n'password' = 'made-up-1')":          2,
		"KafkaClient {\n  " + plainLogin + "\n  password=\"made-up-1\";\n}": 3,
		"<p>\n<name>fs.s3a.secret.key</name>\n<value>made-up-1</value></p>": 3,
		"<db><password>made-up-1</password></db>":                           1,
	} {
		if found := InFile(text); len(found) != min(line, 1) || line > 0 && found[0].Line != line {
			t.Errorf("%q: %+v, want line %d", text, found, line)
		}
	}
}
