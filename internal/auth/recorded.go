package auth

import (
	"net/url"
	"slices"
)

// downloads are the routes that export many payments as a file.
var downloads = []string{
	"GET /v1/batches/{id}/result.csv",
	"GET /api/v1/transfers.csv",
	"POST /api/v1/transactionRequests",
	"GET /api/v1/batches/{id}/result.csv",
	"GET /api/v1/reconciliations/{id}/report.csv",
	"GET /api/v1/day-closes/{tenant}/{date}/positions.csv",
	"GET /api/v1/day-closes/{tenant}/{date}/journal.csv",
	"GET /api/v1/rails/{tenant}/{rail}/responses/{id}",
	"GET /api/v1/day-closes/{tenant}/{date}/close.xlsx",
}

// downloadsOnCommand are the lists that become a file with the parameter command.
var downloadsOnCommand = []string{"GET /api/v1/batch/detail", "GET /api/v1/batch/transactions"}

// IsDownload reports whether a request to a route exports payments as a file. Each such request gets an access record.
func IsDownload(pattern string, address *url.URL) bool {
	return slices.Contains(downloads, pattern) || slices.Contains(downloadsOnCommand, pattern) && address.Query().Has("command")
}

// Starts are the routes that create a payment or a batch, which names its creator. An access record would add nothing but load.
var Starts = []string{
	"POST /v1/payments",
	"POST /v1/payments/{id}/refunds",
	"POST /v1/batches",
	"POST /v1/batches/upload",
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
var lookups = []string{"POST /accounts/validate/{type}/{party}", "POST /v1/payments/check"}

// The actions whose HTTP requests get no access record of their own.
var (
	readingActions = []Action{Identify, Connect, ReadPayments, Read, ReadActions, Query, Inspect, Observe}
	// engineActions are checked again as RPCs, which records those of users. The engine's own records cover the work of programs.
	engineActions = []Action{Deploy, Start, Modify, TakeJobs, FinishJobs, Tasks, Simulate}
)

// OnlyReads reports whether a route changes nothing, whatever its method is.
func OnlyReads(pattern string, rule Rule) bool {
	return slices.Contains(readingActions, rule.Action) || slices.Contains(lookups, pattern)
}

// RecordsChanges reports whether a request to a route gets an access record, unless its method only reads. A new route or action does.
func RecordsChanges(pattern string, rule Rule) bool {
	exempt := OnlyReads(pattern, rule) || slices.Contains(engineActions, rule.Action) || slices.Contains(Starts, pattern)
	return !rule.Public() && !exempt
}
