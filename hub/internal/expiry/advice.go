package expiry

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Warning says when a credential expires, and what to do. If the command would not help the reader, it says whom to ask.
// A zero reader is anybody.
func (c Credential) Warning(reader access.Principal, now time.Time) string {
	verb := "expires"
	if c.HasExpired(now) {
		verb = "expired"
	}
	var subject, advice string
	switch c.Kind {
	case Token:
		subject, advice = "Token "+c.Name, c.tokenAdvice(reader)
	case Admin:
		subject, advice = "The certificate of admin "+c.Name, c.adminAdvice(reader)
	case Root:
		subject, advice = "A root certificate of the hub", c.rootAdvice(reader)
	}

	return fmt.Sprintf("%s %s at %s. %s", subject, verb, c.ExpiresAt.UTC().Format(time.RFC3339), advice)
}

func (c Credential) tokenAdvice(reader access.Principal) string {
	if c.token.successor != "" {
		return fmt.Sprintf("Use its successor %s instead.", c.token.successor)
	}
	scope := "--tenant " + c.Tenant
	if c.Tenant == "" {
		scope = "--all-tenants"
	}
	run := "run"
	wouldCutItShort := reader.Kind == access.ByToken && expiresSoon(reader.ExpiresAt, c.ExpiresAt)
	if wouldCutItShort || !reader.Holds(access.Admin, c.token.grant.Scope) {
		run = "ask an admin whose own access lasts longer to run"
	}

	return fmt.Sprintf("To replace it, %s `waterwheel token create %s %s --role %s`.", run, c.token.freeName, scope, c.token.grant.Role)
}

func (c Credential) adminAdvice(reader access.Principal) string {
	if reader.AdminName() == c.Name {
		return "To renew it, run `waterwheel admin renew`."
	}
	dir := c.Name + c.ExpiresAt.UTC().Format(dateSuffix) // the default one may hold the old certificate

	return fmt.Sprintf("To renew it, %s `waterwheel admin create %s --out %s`.", runWithoutToken(reader), c.Name, dir)
}

func (c Credential) rootAdvice(reader access.Principal) string {
	if c.rotated {
		return fmt.Sprintf("Put `waterwheel root status --bundle` into the CA files of agents and tokens, then %s `waterwheel root retire`.",
			runWithoutToken(reader))
	}

	return fmt.Sprintf("No certificate outlasts it, so first %s `waterwheel root rotate`.", runWithoutToken(reader))
}

// runWithoutToken introduces a command that the hub refuses to all tokens.
func runWithoutToken(reader access.Principal) string {
	if reader.Kind != access.ByToken && reader.Holds(access.Admin, access.Hub) {
		return "run"
	}

	return "ask an admin of the hub with a certificate or a login to run"
}
