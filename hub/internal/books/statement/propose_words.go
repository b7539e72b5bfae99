package statement

import (
	"maps"
	"regexp"
	"slices"
)

// headings are the folded headings that are recognised without a layout, the preferred one first.
var headings = map[string][]string{
	"id": {
		"transferid", "hubtxnid", "transactionid", "paymentid", "receiptno", "receiptnumber", "endtoendid", "transactionreference", "reference",
		"customerreference", "referenceno", "referencenumber", "refno", "bankreference", "id",
	},
	"amount": {"amount", "transferamount", "transactionamount", "reconciliationamount"},
	"debit": {
		"debit", "debits", "debitamount", "withdrawn", "withdrawal", "withdrawals", "paidout", "moneyout", "sentamount", "fundsout",
	},
	"credit":      {"credit", "credits", "creditamount", "paidin", "deposit", "deposits", "moneyin", "receivedamount", "fundsin"},
	"direction":   {"drcr", "crdr", "dc", "cd", "debitcredit", "creditdebit", "creditdebitindicator", "debitcreditindicator", "direction"},
	"currency":    {"currency", "currencycode", "currencyid", "ccy", "sendercountrycurrencycode"},
	"status":      {"status", "state", "transferstate", "transactionstatus", "paymentstatus"},
	"fee":         {"fee", "fees", "charge", "charges"},
	"balance":     {"balance", "runningbalance", "ledgerbalance", "bookbalance", "accountbalance", "balanceafter", "closingbalance"},
	"date":        {"completiontime", "bookingdate", "transactiondate", "postingdate", "date", "valuedate"},
	"description": {"description", "details", "narrative", "narration", "particulars", "transactiondetails", "processdescription"},
	"type":        {"reasontype", "transactiontype", "type"},
	"linked":      {"linkedtransactionid", "originalreference", "originaltransactionid"},
	"sender":      {"senderdfspid", "senderfspname", "senderfspid", "payerfspid"},
	"receiver":    {"receiverdfspid", "receiverfspname", "receiverfspid", "payeefspid"},
	"reference":   {}, // Only a layout has these two.
	"memo":        {},
	"window":      {"settlementwindowid", "settlementwindow", "windowid"},
}

// statusWords are the folded words of a status column.
var statusWords = map[string][]string{
	"settled": {
		"committed", "completed", "complete", "success", "successful", "succeeded", "settled", "paid", "posted", "booked", "cleared", "done",
		"ok", "acsc", "accc",
	},
	"failed": {
		"aborted", "abortedrejected", "abortederror", "failed", "failure", "rejected", "declined", "cancelled", "canceled", "expired",
		"expiredprepared", "expiredreserved", "reservedtimeout", "receivedreject", "receivederror", "invalid", "error", "rjct",
	},
	"pending": {
		"pending", "reserved", "reservedforwarded", "received", "receivedprepare", "receivedfulfil", "receivedfulfildependent", "processing",
		"inprogress", "pdng", "acsp",
	},
	"reversed": {"reversed", "reversal", "returned"},
}

// directionWords are the folded words of a direction column.
var directionWords = map[string][]string{
	"out": {"dr", "d", "db", "debit", "dbit", "out", "outgoing", "outbound"},
	"in":  {"cr", "c", "credit", "crdt", "in", "incoming", "inbound"},
}

// The usual labels of balances and totals.
var (
	openingWords = slices.Concat(phrases([]string{"opening ", "previous ", "starting ", "beginning "}, "balance", "bal.", "bal"),
		phrases([]string{"balance ", ""}, "b/f", "b/fwd", "brought forward"))
	closingWords = slices.Concat(phrases([]string{"closing ", "ending ", "final "}, "balance", "bal.", "bal"),
		phrases([]string{"balance ", ""}, "c/f", "c/fwd", "carried forward"))
	totalWords = phrases(append(phrases([]string{"sub", "grand", "page", "daily"}, "", " ", "-"), ""), "total", "totals", "sum")
)

func phrases(beginnings []string, ends ...string) (all []string) {
	for _, beginning := range beginnings {
		for _, end := range ends {
			all = append(all, beginning+end)
		}
	}
	return all
}

var (
	// statusHeading matches the headings that may say whether a row has settled.
	statusHeading  = regexp.MustCompile(`(status|state|result|outcome)$`)
	balanceHeading = regexp.MustCompile(`balance|bal$|saldo|solde|kontostand`)
	// unsettledWord matches a short cell in lower case that may mark a row as pending or failed.
	unsettledWord = regexp.MustCompile(`^(\pL+ ){0,2}(pending|processing|in progress|on hold|reserved|unposted|uncleared|not booked|` +
		`failed|declined|rejected|cancell?ed|vorgemerkt|ausstehend|abgelehnt|storniert|en attente|en cours|rejetée?|annulée?|refusée?|` +
		`pendiente|pendente|rechazad[ao]|in attesa|non contabilizzato|in behandeling|reserverat|reservert|oczekująca|blokada|blokace)$`)
)

// formatOf recognises a provider's table by its headings.
func formatOf(cells []string) Format {
	has := func(heading string) bool {
		return slices.ContainsFunc(cells, func(cell string) bool {
			name, _ := splitHeading(cell)
			return fold(cell) == heading || name == heading
		})
	}
	hasSchemeColumn := has("sentamount") || has("fundsin") || has("payerfspid")
	switch {
	case has("receiptno") && has("paidin") && has("withdrawn"):
		return MPESA
	case has("hubtxnid"), has("transferid") && hasSchemeColumn:
		return Mojaloop
	}
	return Table
}

var columnNames = slices.Sorted(maps.Keys(headings))
