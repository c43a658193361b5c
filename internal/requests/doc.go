// Package requests words what people have asked of a job, from its history: what a request does, how to end it, and what came of it.
// Status, previews and timeline all use these words.
//
// It is pure.
package requests
