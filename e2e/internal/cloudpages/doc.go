// Package cloudpages reads the chart's values out of the manual's pages for the clouds.
//
// It promises that a test uses what a page shows, so the two cannot differ.
package cloudpages
