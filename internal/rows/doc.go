// Package rows writes the rows of a table for people and for programs.
//
// It promises that a value stays text: it cannot steer a terminal, and a spreadsheet does not take it for a formula.
package rows
