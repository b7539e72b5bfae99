package auth

import "slices"

// Downloads are the routes that export many payments as a file. Each request is recorded in the audit stream.
var Downloads = []string{
	"GET /api/v1/transfers.csv",
	"POST /api/v1/transactionRequests",
	"GET /api/v1/batches/{id}/result.csv",
	"GET /api/v1/reconciliations/{id}/report.csv",
	"GET /api/v1/day-closes/{tenant}/{date}/positions.csv",
	"GET /api/v1/day-closes/{tenant}/{date}/journal.csv",
	"GET /api/v1/day-closes/{tenant}/{date}/close.xlsx",
}

// Starts are the routes that create a payment or a batch, which names its creator. An access record would add nothing but load.
var Starts = []string{
	"POST /v1/payments",
	"POST /v1/payments/{id}/refunds",
	"POST /v1/batches",
	"POST /channel/transfer",
	"POST /channel/transfer/{id}/refund",
	"POST /channel/transactionRequest",
	"POST /channel/collection",
	"POST /channel/gsma/transfer",
	"POST /channel/gsma/deposit",
	"POST /channel/gsma/transaction",
	"POST /batchtransactions",
}

// lookups are the routes that only read, although they have a body and an action that may write.
var lookups = []string{"POST /accounts/validate/{type}/{party}"}

// The actions whose HTTP requests get no access record of their own.
var (
	readingActions = []Action{Identify, Connect, ReadPayments, Read, ReadActions, Query, Inspect, Observe}
	// engineActions are checked again as RPCs, which records those of users. The engine's own records cover the work of programs.
	engineActions = []Action{Deploy, Start, Modify, TakeJobs, FinishJobs, Tasks, Deliver, Simulate}
)

// RecordsChanges reports whether a request to a route gets an access record, unless its method only reads. A new route or action does.
func RecordsChanges(pattern string, rule Rule) bool {
	exempt := slices.Contains(readingActions, rule.Action) || slices.Contains(engineActions, rule.Action)
	return !rule.Public() && !exempt && !slices.Contains(Starts, pattern) && !slices.Contains(lookups, pattern)
}
