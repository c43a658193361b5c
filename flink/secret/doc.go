// Package secret tells credentials from other text by their structure: the form of a token, the name of an option, a login, a
// URL. Words in a comment or a query prove nothing, nor does a text that looks random.
//
// Each function says what kind of secret it found, in words for a message; empty: none. The package is pure.
package secret
