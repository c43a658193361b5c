# With these values the agent sends the hub no text that a job can choose. Give this file to Helm after your own values.
# docs/security.md says what the hub still gets, and how to close the network of the jobs' pods.
jobs:
  failureTexts: none
inspect:
  logs: false
  flinkUI: false
  rows: false
