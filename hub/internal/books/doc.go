// Package books groups the accountant's side: statements, reconciliation and the day close.
//
// Code that compares the journal with what a place reports, or sums it up, belongs here. It moves no money. A repair is an action, in the
// folder operators.
package books
