package auth

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Config is the part "access" of the hub's configuration.
type Config struct {
	// PublicAddress is a host:port at which the admin API has a certificate that clients trust without the hub's root:
	// that of an ingress, or CertFile. New tokens name it.
	PublicAddress string `yaml:"publicAddress,omitempty"`
	// CertFile and KeyFile are a certificate that the admin port shows to clients that ask for one of its names.
	CertFile  string    `yaml:"certFile,omitempty"`
	KeyFile   string    `yaml:"keyFile,omitempty"`
	RateLimit RateLimit `yaml:"rateLimit,omitempty"`
	OIDC      *OIDC     `yaml:"oidc,omitempty"`
}

// RateLimit is how many calls may be made in a second. A burst may have twice as many.
type RateLimit struct {
	Tenant int `yaml:"tenant,omitempty"` // by all callers of one tenant together; 0: 500
	Hub    int `yaml:"hub,omitempty"`    // by one caller with a role in the hub; 0: 20,000
	// TenantTime is the percentage of the time that the hub may work for the calls of one tenant; 0: 25.
	TenantTime int `yaml:"tenantTime,omitempty"`
}

func (r RateLimit) tenantTime() float64 { return float64(cmp.Or(r.TenantTime, 25)) / 100 }

const maxRate = 1_000_000

func (r RateLimit) of(p access.Principal) int {
	if p.Holds(access.Viewer, access.Hub) {
		return cmp.Or(r.Hub, 20_000)
	}

	return cmp.Or(r.Tenant, 500)
}

// OIDC names the OpenID Connect provider at which people sign in.
type OIDC struct {
	Issuer      string    `yaml:"issuer"`
	ClientID    string    `yaml:"clientId"`              // the audience of ID tokens
	CAFile      string    `yaml:"caFile,omitempty"`      // roots for the provider; empty: the system's
	Scopes      []string  `yaml:"scopes,omitempty"`      // none: email, profile, offline_access
	NameClaim   string    `yaml:"nameClaim,omitempty"`   // empty: email
	GroupsClaim string    `yaml:"groupsClaim,omitempty"` // empty: groups
	Roles       []Binding `yaml:"roles"`
	// ClientSecretFile has the secret of the client, which only the hub knows; empty: the client is a public one.
	ClientSecretFile string `yaml:"clientSecretFile,omitempty"`
	// CommandLine is the client of `waterwheel login`; zero: the same.
	CommandLine PublicClient `yaml:"commandLine,omitempty"`
	// UserInfo: name and groups come from the provider's UserInfo too.
	UserInfo bool `yaml:"userInfo,omitempty"`
}

// PublicClient is a client on a person's machine. The hub tells its secret to anybody.
type PublicClient struct {
	ClientID     string `yaml:"clientId,omitempty"`
	ClientSecret string `yaml:"clientSecret,omitempty"`
}

func (o *OIDC) nameClaim() string   { return cmp.Or(o.NameClaim, "email") }
func (o *OIDC) groupsClaim() string { return cmp.Or(o.GroupsClaim, "groups") }

func (o *OIDC) isClient(id string) bool {
	return id != "" && (id == o.ClientID || id == o.CommandLine.ClientID)
}

// Binding gives a role to a group or to one person, in a tenant or in the hub.
type Binding struct {
	Group  string      `yaml:"group,omitempty"`
	User   string      `yaml:"user,omitempty"`
	Role   access.Role `yaml:"role"`
	Tenant string      `yaml:"tenant,omitempty"`
	Hub    bool        `yaml:"hub,omitempty"`
}

// Validate names everything that is wrong at once.
func (c Config) Validate() error {
	var errs []error
	if host, _, err := net.SplitHostPort(c.PublicAddress); c.PublicAddress != "" && (err != nil || host == "") {
		errs = append(errs, fmt.Errorf("access.publicAddress: %q: must be host:port, such as api.example.org:443", c.PublicAddress))
	}
	if (c.CertFile == "") != (c.KeyFile == "") {
		errs = append(errs, errors.New("access.certFile, access.keyFile: set both or neither"))
	}
	for _, limit := range []struct {
		field string
		value int
	}{{"tenant", c.RateLimit.Tenant}, {"hub", c.RateLimit.Hub}} {
		if limit.value < 0 || limit.value > maxRate {
			errs = append(errs, fmt.Errorf("access.rateLimit.%s: %d: must be 1 to %d calls in a second", limit.field, limit.value, maxRate))
		}
	}
	if n := c.RateLimit.TenantTime; n < 0 || n > 100 {
		errs = append(errs, fmt.Errorf("access.rateLimit.tenantTime: %d: must be a percentage from 1 to 100", n))
	}
	if c.OIDC != nil {
		errs = append(errs, c.OIDC.validate()...)
	}

	return errors.Join(errs...)
}

func (o *OIDC) validate() (errs []error) {
	if u, err := url.Parse(o.Issuer); err != nil || !access.SafeURL(u) {
		errs = append(errs, fmt.Errorf("access.oidc.issuer: %q: must be an https URL; http works only on loopback", o.Issuer))
	}
	if o.ClientID == "" {
		errs = append(errs, errors.New("access.oidc.clientId: is required: the id of a client at the provider"))
	}
	if o.CommandLine.ClientID == "" && (o.CommandLine.ClientSecret != "" || o.ClientSecretFile != "") {
		errs = append(errs, errors.New("access.oidc.commandLine.clientId: is required with a secret: the id of a second client, for `waterwheel login`"))
	}
	for i, b := range o.Roles {
		field := fmt.Sprintf("access.oidc.roles[%d]", i)
		if (b.Group == "") == (b.User == "") {
			errs = append(errs, fmt.Errorf("%s: set either group or user", field))
		}
		if !b.Role.Valid() {
			errs = append(errs, fmt.Errorf("%s.role: %q: %s", field, b.Role, roleRemedy(b.Role)))
		}
		if b.Hub == (b.Tenant != "") {
			errs = append(errs, fmt.Errorf("%s: set either tenant, or hub: true for all tenants", field))
		} else if faults := flink.ValidateTenant(field+".tenant", b.Tenant); !b.Hub && len(faults) > 0 {
			errs = append(errs, &flink.Invalid{Faults: faults})
		}
	}

	return errs
}

func roleRemedy(r access.Role) string {
	return "must be viewer, operator or admin" + flink.Meant(string(r), access.Roles())
}

// grants are the roles of a person.
func (o *OIDC) grants(user string, groups []string) (out []access.Grant) {
	for _, b := range o.Roles {
		g := access.Grant{Role: b.Role, Scope: b.Tenant}
		if b.Hub {
			g.Scope = access.Hub
		}
		if (b.User != "" && b.User == user || b.Group != "" && slices.Contains(groups, b.Group)) && !slices.Contains(out, g) {
			out = append(out, g)
		}
	}

	return out
}
