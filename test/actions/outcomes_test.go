//go:build integration || slow

package actions

import "encoding/base64"

// outcome has the command of a case, and what shows its effect besides the balances, which are always compared with the preview.
//
// In its strings, {case} is the name of the case, and {id} is the last but one segment of the request's path. Any other placeholder is a
// field of the request's body, such as {ids.0}. With an @, it is a file that has the field's content.
type outcome struct {
	command string
	signs   []sign
	// changes are those of the balances, if the preview has them only in its sentence. That must have the word says.
	changes balances
	says    string
}

// sign is a text that the action makes appear in the response to a GET, or makes go from it.
type sign struct {
	path, text string
	goes       bool
}

func appears(path, text string) sign { return sign{path: path, text: text} }

func goes(path, text string) sign { return sign{path, text, true} }

func by(command string, signs ...sign) outcome { return outcome{command: command, signs: signs} }

func (o outcome) inWords(says string, changes balances) outcome {
	o.says, o.changes = says, changes
	return o
}

func fileContent(value string) string {
	if content, err := base64.StdEncoding.DecodeString(value); err == nil {
		return string(content)
	}
	return value
}

const (
	// atProvider stands for the path of a sign that is a call which M-PESA has got.
	atProvider  = ""
	atGreen     = " --tenant greenbank"
	onOwnRail   = atGreen + " --rail {case}"
	ownInstance = "/api/v1/instances/{id}"
	ownBreak    = "/api/v1/breaks/{ids.0}"
	openRows    = "/api/v1/breaks?state=OPEN&place=rail:{case}"
	leftovers   = "/api/v1/api-keys/greenbank/{id}/leftovers"
	ownKeys     = "/api/v1/api-keys"
	ownPayment  = "/api/v1/transfers/{id}"
)

var (
	incidentGoes     = goes("/api/v1/incidents?state=OPEN", "{id}")
	rowIsBooked      = appears(ownBreak, `"booked":true`)
	breakCloses      = goes("/api/v1/breaks?state=OPEN&limit=1000", "{ids.0}")
	receivableCloses = goes("/api/v1/receivables", "{id}")
	hubContinues     = goes("/api/v1/work/items", "recover")
	creditLessItsFee = balances{"greenbank/green-shop": 650, "greenbank/green-fees": 50}
	startWithItsFees = balances{"greenbank/zq-pay-again": -1350, "greenbank/green-shop": 1250, "greenbank/green-fees": 100}
	payoutWithItsFee = balances{"greenbank/green-1": -1050, "greenbank/green-fees": 50}
)

// outcomes are by the name of their case. Every kind needs one.
var outcomes = map[string]outcome{
	"retry":         by("incident resolve {id}", incidentGoes),
	"resolve":       by(`incident resolve {id} --vars {"account":"zq-account"}`, incidentGoes),
	"cancel":        by("instance cancel {id}", appears(ownInstance, "TERMINATED")),
	"move":          by("instance move {id} --to second", appears(ownInstance, `"elementId":"second"`)),
	"engine":        by(`instance create {case} --vars {"note":"n"}`, appears("/api/v1/instances?processDefinitionId={case}", `"ACTIVE"`)),
	"set-variables": by(`instance set-variables {id} --vars {"account":"zq-account"}`, appears(ownInstance, "zq-account")),
	"migrate-equal-ids": by("instance migrate {processInstanceKey} --to {targetProcessDefinitionKey}",
		appears("/api/v1/instances/{processInstanceKey}", `"processDefinitionId":"migrated"`)),

	"decide":             by("payment decide {id} succeeded --reference R-1", appears(ownPayment, `"state":"COMMITTED"`)),
	"decide-pending":     by("payment decide {id} failed --operation payout", appears(ownPayment, `"state":"ABORTED"`)),
	"refund":             by("payment refund {id}"),
	"refund-part":        by("payment refund {id} --amount 4 --currency USD"),
	"assign":             by("payment assign {id} --account green-1"),
	"return":             by("payment return {id} --return-id BACK-1 --amount 6"),
	"correct":            by("payment correct {id} --account green-1 --amount 4"),
	"recover-receivable": by("payment recover {id} --account green-1", receivableCloses),
	"write-off":          by("payment write-off {id}", receivableCloses),
	payAgain:             by("payment pay-again {id}").inWords("with its fees", startWithItsFees),
	"settle-message":     by("inbox dismiss {id}", goes("/api/v1/inbox?open=true", "{id}")),
	"approve-batch":      by("batch approve {id}", goes("/api/v1/batches/held", "{id}")),
	"approve-new-rows":   by("batch approve-new-rows {id}", goes("/api/v1/batches/held", "{id}")),

	"open-account": by("account open {account} --holder {displayName} --currency USD --alias ALIAS:zq-alias-{case}"+atGreen,
		appears(accounts, "zq-alias-{case}")),
	"fund":            by("account fund {id} --amount 50 --currency USD --reference DEPOSIT-1" + atGreen),
	"block-account":   by("account block {id}"+atGreen, appears(accounts+"?limit=1&after=zq-block", "FROZEN")),
	"unblock-account": by("account unblock {id}"+atGreen, goes(accounts+"?limit=1&after=zq-unblock", "FROZEN")),
	"set-attributes":  by("account set {id} --attribute tier=2"+atGreen, appears(accounts, `"accountAttributes":{"tier":"2"}`)),
	"resume-ledger":   by("place resume-ledger greenbank", goes("/api/v1/work/items?kind=stops", "resume-ledger")),

	"pause-rail":        by("rail pause {id}"+atGreen, appears("/api/v1/work/items", "/pause-rail/resume")),
	"resume-rail":       by("rail resume {id}"+atGreen, goes("/api/v1/work/items", "/resume-rail/resume")),
	"register-rail":     by("rail register {id}"+atGreen, appears(atProvider, "/mpesa/c2b/v2/registerurl")),
	"confirm-move":      by("place confirm-move greenbank/{case}").inWords("continue", payoutWithItsFee),
	"seal-submission":   by("submission seal {id}"+onOwnRail, appears("/api/v1/submissions/greenbank/{case}/{id}", "SEALED")),
	"decide-submission": by("submission decide {id} done"+onOwnRail).inWords("10.00 USD", payoutWithItsFee),
	"upload-response":   by("submission upload {@content}"+onOwnRail).inWords("10.00 USD", payoutWithItsFee),

	"disable-webhook": by("webhook disable {id}"+atGreen, appears("/api/v1/webhooks", `"state":"disabled"`)),
	"stop-key": by("apikey stop {id}"+atGreen, goes(leftovers, `"kind":"webhook"`), goes(leftovers, `"kind":"payment"`),
		appears("/api/v1/transfers?state=ABORTED&amount=3", `"ABORTED"`)),
	"issue-key":  by("apikey create {id} --account {accounts.0}"+atGreen, appears(ownKeys, `"client":"{id}"`)),
	"rotate-key": by("apikey rotate {id}"+atGreen, appears(ownKeys, `"client":"{id}","expires":"2000-01-02`)),
	"revoke-key": by("apikey revoke {id}"+atGreen, appears(ownKeys, `"state":"revoked"`)),

	"accept-statement":   by("statement accept {id}", appears(openRows, "Unknown row")),
	"withdraw-statement": by("statement withdraw {id}", goes(openRows, "Unknown row")),
	"assign-break":       by("break assign {ids.0} --to clerk", appears(ownBreak, "clerk")),
	"note-break":         by("break note {ids.0}", appears(ownBreak, "a test")),
	"settle-break":       by("break dismiss {ids.0}", breakCloses),
	"book-credit":        by("break book {ids.0} --as credit --account green-shop", breakCloses).inWords("fee", creditLessItsFee),
	"book-return":        by("break book {ids.0} --as return --payment {transactionId}", breakCloses),
	"book-charge":        by("break book {ids.0} --as charge --rule-limit 1.00", rowIsBooked),
	"book-reversal":      by("break reverse {ids.0}", appears(openRows, "Unknown row")),
	"sign-day":           by("day sign --date {id}"+atGreen, appears("/api/v1/day-closes/greenbank/{id}", "approver")),

	"apply-settings": by("config apply {@document}", appears("/api/v1/settings", "a test")),
	"recover":        by("backup recover", hubContinues),
	"skip-recovery":  by("backup recover --nothing", hubContinues),
}
