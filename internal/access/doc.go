// Package access has the values of the hub's access control: roles, callers, and the form of service tokens. It decides
// what a caller holds; hub/auth finds the caller, and the table in hub/admin says what each method needs.
package access
