// Package mpesasim is an M-PESA for tests and demos: tokens, pushes, queries and callbacks as Daraja has them, customers with
// balances, and faults as scripted or drawn from a seed.
package mpesasim
