package access

// SessionScheme stands before the secret of a console's session in the header Authorization.
const SessionScheme = "Session"

// ConsoleLinkPath is where a caller of the admin API posts to get a ConsoleLink.
const ConsoleLinkPath = "/console/link"

// ConsoleLink signs one browser in, with the rights of the caller that asked for it.
type ConsoleLink struct {
	Path          string `json:"path"`
	PublicAddress string `json:"publicAddress,omitempty"` // host:port with a certificate that browsers trust
}
