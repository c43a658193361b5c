// Package confine keeps each text that a job can choose out of what the hub gets. It carries out jobs.failureTexts: none.
//
// A job's program runs in its JobManager and writes its state storage. So all that the agent reads there counts as chosen by the job:
// also states, versions, ids, and the names of classes and files. Nothing is searched for a secret. A text leaves only if it is
// from a fixed list, if the hub or the owner has given it, or if it is a number in a fixed form.
//
// It promises nothing about numbers, or about which entry of a list a job brings about.
package confine
