package access

// Headers of answers of the admin API. Their values are sentences for people.
const (
	// WarningHeader says what is wrong with a hub that answers, or that the caller's credential expires soon.
	WarningHeader = "Waterwheel-Warning"
	// UnavailableHeader says why the hub answers no calls.
	UnavailableHeader = "Waterwheel-Unavailable"
)
