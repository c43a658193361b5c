// Package explain puts facts about a job into words for people.
//
// Each function takes values, and returns a text, an explanation or a condition. It remembers nothing, and it decides nothing
// about the job: the planner chooses what to say, and no program reads these sentences. The Why of an explanation has only our
// own words. What a job, Flink or Kubernetes has said is in its Quote and its Detail.
package explain
