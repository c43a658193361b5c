// Package fallback decides from the reports of agents which version of a job runs, which settled last, and whether its spec is
// refused. The hub saves the result with the job, and sends it to whichever cluster runs the job next.
package fallback
