// Package histories plays random histories of ordinary events on the same money against a whole hub, and judges the result by the books
// that the places keep. docs/contributing/histories.md explains how to run it and how to add an action.
package histories
