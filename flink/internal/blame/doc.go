// Package blame says which records can be the cause of a job's failures, and what helps.
//
// It names a record only if the launcher has proven that the failure was about that record, and the job has failed there twice.
// For all other failures it names the range of records that the job has not saved.
package blame
