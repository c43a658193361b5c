// Package vitals measures the agent's own process: its memory, its starts, and its requests to the API server.
//
// What cannot be measured is reported as not known. It never keeps the agent from working.
package vitals
