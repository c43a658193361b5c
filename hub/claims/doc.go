// Package claims grants jobs what their sources use alone, one request at a time. It saves nothing: claims are a part of each
// job's status, and a grant is remembered only until that status shows it. Package internal/claim decides.
package claims
