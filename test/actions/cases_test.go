//go:build integration || slow

package actions

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

type actionCase struct {
	// name is also that of the golden file, and of the case's own rail, flow and account.
	name string
	kind contract.ActionKind
	hub  hubKind
	rail railKind
	// onlyIfListed is set if the state can be reached only while operations.fourEyes lists the kind.
	onlyIfListed bool
	// prepare brings the hub into a state in which the action can be requested, and returns the request. It must neither depend on
	// other cases of its hub nor disturb them.
	prepare func(*scene) request
}

// hubKind names a hub that cases share.
type hubKind string

const (
	sharedHub      hubKind = ""
	idleHub        hubKind = "idle" // It has no payments and no rails.
	hubWithoutLegs hubKind = "without-legs"
	restoredHub    hubKind = "restored"
	setBackHub     hubKind = "set-back"
	strayMoneyHub  hubKind = "stray-money" // Its suspense account differs from the open items.
)

var table = []actionCase{
	// Instances.
	{name: "retry", kind: contract.ActionRetry, prepare: func(s *scene) request {
		return withReason("/api/v1/incidents/" + s.incident().key + "/resolve")
	}},
	{name: "retry-many", kind: contract.ActionRetry, prepare: func(s *scene) request {
		return withReason("/api/v1/incidents/resolve", `"incidentKeys":["`+s.incident().key+`"]`, `"retries":5`)
	}},
	{name: "retry-v2", kind: contract.ActionRetry, prepare: func(s *scene) request {
		return batchOperation("incident-resolution", s.incident().instance)
	}},
	{name: "retry-channel", kind: contract.ActionRetry, prepare: func(s *scene) request {
		i := s.incident()
		return post("/channel/job/resolve", fmt.Sprintf(`{"incident":{"key":%q,"jobKey":%q,"newRetries":2}}`, i.key, i.job))
	}},
	{name: "resolve", kind: contract.ActionResolve, prepare: func(s *scene) request {
		return withReason("/api/v1/incidents/"+s.incident().key+"/resolve", `"variables":{"account":"zq-account"}`)
	}},
	{name: "resolve-channel", kind: contract.ActionResolve, prepare: func(s *scene) request {
		const body = `{"incident":{"key":%q,"jobKey":%q,"newRetries":2,"elementInstanceKey":%q},"variables":{"account":"zq-account"}}`
		i := s.incident()
		return post("/channel/job/resolve", fmt.Sprintf(body, i.key, i.job, i.instance))
	}},
	{name: "cancel", kind: contract.ActionCancel, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/" + s.instance() + "/cancel")
	}},
	{name: "cancel-many", kind: contract.ActionCancel, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/cancel", `"processInstanceKeys":["`+s.instance()+`"]`)
	}},
	{name: "cancel-v2", kind: contract.ActionCancel, prepare: func(s *scene) request {
		return batchOperation("cancellation", s.instance())
	}},
	{name: "cancel-channel", kind: contract.ActionCancel, prepare: func(s *scene) request {
		return post("/channel/workflow/"+s.instance()+"/cancel", "")
	}},
	{name: "set-variables", kind: contract.ActionSetVariables, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/"+s.instance()+"/variables", `"variables":{"account":"zq-account"}`)
	}},
	{name: "cancel-payment", kind: contract.ActionCancel, rail: pendingRail, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/" + s.openPayment() + "/cancel")
	}},
	{name: "set-payment-variables", kind: contract.ActionSetVariables, rail: pendingRail, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/"+s.openPayment()+"/variables", `"variables":{"note":"n"}`)
	}},
	{name: "move", kind: contract.ActionMove, prepare: func(s *scene) request {
		return withReason("/api/v1/instances/"+s.instance()+"/move", `"to":"second"`)
	}},
	{name: "move-v2", kind: contract.ActionMove, prepare: func(s *scene) request {
		return batchOperation("modification", s.instance(), `"moveInstructions":[{"sourceElementId":"first","targetElementId":"second"}]`)
	}},
	{name: "migrate", kind: contract.ActionMigrate, prepare: func(s *scene) request {
		const plan = `"migrationPlan":{"targetProcessDefinitionKey":%q,` +
			`"mappingInstructions":[{"sourceElementId":"first","targetElementId":"second"}]}`
		return batchOperation("migration", s.instance(), fmt.Sprintf(plan, s.deploy("migrated")))
	}},
	{name: "migrate-equal-ids", kind: contract.ActionMigrate, prepare: func(s *scene) request {
		plan := fmt.Sprintf(`"processInstanceKey":%q,"targetProcessDefinitionKey":%q`, s.instance(), s.deploy("migrated"))
		return withReason("/api/v1/instances/migrate", plan)
	}},
	{name: "engine", kind: contract.ActionEngine, prepare: (*scene).creation},

	// Payments.
	{name: "decide", kind: contract.ActionDecide, rail: silentRail, prepare: func(s *scene) request {
		return onPayment(s.payOut("IN_DOUBT"), "decide", `"decision":"done"`, `"reference":"R-1"`)
	}},
	{name: "decide-pending", kind: contract.ActionDecide, rail: pendingRail, prepare: func(s *scene) request {
		return onPayment(s.payOut("RESERVED"), "decide", `"decision":"rejected"`, `"operation":"payout"`)
	}},
	{name: "decide-channel", kind: contract.ActionDecide, rail: silentRail, prepare: func(s *scene) request {
		const body = `{"operator":{"decision":"done","operation":"credit","reason":"a test"}}`
		return post("/channel/transaction/"+s.payOut("IN_DOUBT")+"/resolve", body)
	}},
	{name: "decide-without-legs", kind: contract.ActionDecide, hub: hubWithoutLegs, prepare: func(s *scene) request {
		return onPayment(s.creditInDoubt(), "decide", `"decision":"done"`)
	}},
	{name: "refund", kind: contract.ActionRefund, prepare: func(s *scene) request {
		return onPayment(s.payShop(), "refund")
	}},
	{name: "refund-part", kind: contract.ActionRefund, rail: payingRail, prepare: func(s *scene) request {
		return withReason("/api/v1/transfer/"+s.receive("green-shop")+"/refund", `"amount":{"amount":"4","currency":"USD"}`)
	}},
	{name: "refund-despite", kind: contract.ActionRefund, rail: silentRail, prepare: func(s *scene) request {
		payment, refund := s.unconfirmedRefund()
		return onPayment(payment, "refund", `"despite":"`+refund+`"`)
	}},
	{name: "assign", kind: contract.ActionAssign, rail: payingRail, prepare: func(s *scene) request {
		return onPayment(s.receive("zq-mistyped"), "assign", `"account":"green-1"`)
	}},
	{name: "return", kind: contract.ActionReturn, rail: payingRail, prepare: func(s *scene) request {
		return onPayment(s.payOut("COMMITTED"), "return", `"returnId":"BACK-1"`, `"amount":"6"`)
	}},
	{name: "correct", kind: contract.ActionCorrect, rail: payingRail, prepare: func(s *scene) request {
		return onPayment(s.receive("green-shop"), "correct", `"account":"green-1"`, `"amount":"4"`)
	}},
	{name: "recover-receivable", kind: contract.ActionRecoverReceivable, rail: payingRail, prepare: func(s *scene) request {
		return onPayment(s.receivable(), "recover", `"account":"green-1"`)
	}},
	{name: "write-off", kind: contract.ActionWriteOff, rail: payingRail, prepare: func(s *scene) request {
		return onPayment(s.receivable(), "write-off")
	}},
	{name: payAgain, kind: contract.ActionPayAgain, prepare: func(s *scene) request {
		return onPayment(s.failedStart(), "pay-again")
	}},
	{name: "settle-message", kind: contract.ActionSettle, prepare: func(s *scene) request {
		return withReason("/api/v1/inbox/" + s.unmatchedMessage() + "/dismiss")
	}},

	// Batches.
	{name: "approve-batch", kind: contract.ActionApproveBatch, prepare: func(s *scene) request {
		return withReason("/api/v1/batches/" + s.draft("1") + "/approve")
	}},
	{name: "approve-new-rows", kind: contract.ActionApproveNewRows, prepare: func(s *scene) request {
		return withReason("/api/v1/batches/" + s.draft("3") + "/approve-new-rows")
	}},
	{name: "approve-duplicate", kind: contract.ActionApproveBatch, prepare: func(s *scene) request {
		return withReason("/api/v1/batches/" + s.duplicateBatch("5") + "/approve")
	}},

	// Accounts.
	{name: "open-account", kind: contract.ActionOpenAccount, prepare: (*scene).opening},
	{name: "fund", kind: contract.ActionFund, prepare: func(s *scene) request {
		return withReason(s.account()+"/fund", `"amount":{"amount":"50","currency":"USD"}`, `"reference":"DEPOSIT-1"`)
	}},
	{name: "block-account", kind: contract.ActionBlockAccount, prepare: func(s *scene) request {
		return withReason(s.account() + "/block")
	}},
	{name: "unblock-account", kind: contract.ActionUnblockAccount, prepare: func(s *scene) request {
		account := s.account()
		s.act(withReason(account + "/block"))
		return withReason(account + "/unblock")
	}},
	{name: "set-attributes", kind: contract.ActionSetAttributes, prepare: func(s *scene) request {
		return withReason(s.account()+"/set", `"accountAttributes":{"tier":"2"}`)
	}},
	{name: "resume-ledger", kind: contract.ActionResumeLedger, hub: setBackHub, prepare: func(s *scene) request {
		s.setLedgerBack(func() {
			s.act(withReason(s.account()+"/fund", `"amount":{"amount":"50","currency":"USD"}`, `"reference":"DEPOSIT-1"`))
		})
		return withReason("/api/v1/ledgers/greenbank/resume", `"decision":"repair"`)
	}},

	// Rails.
	{name: "pause-rail", kind: contract.ActionPauseRail, rail: payingRail, prepare: func(s *scene) request {
		return s.onRail("pause")
	}},
	{name: "resume-rail", kind: contract.ActionResumeRail, rail: payingRail, prepare: func(s *scene) request {
		s.act(s.onRail("pause"))
		return s.onRail("resume")
	}},
	{name: "register-rail", kind: contract.ActionRegisterRail, rail: mpesaRail, prepare: func(s *scene) request {
		return s.onRail("register")
	}},
	{name: "confirm-move", kind: contract.ActionConfirmMove, rail: payingRail, prepare: func(s *scene) request {
		s.moveRail()
		return withReason("/api/v1/places/greenbank/confirm-move", `"rail":"`+s.name+`"`)
	}},
	{name: "seal-submission", kind: contract.ActionSealSubmission, rail: fileRail, prepare: func(s *scene) request {
		return withReason(s.gathering() + "/seal")
	}},
	{name: "decide-submission", kind: contract.ActionDecideSubmission, rail: fileRail, prepare: func(s *scene) request {
		return withReason(s.submitted("IN_DOUBT")+"/decide", `"decision":"done"`)
	}},
	{name: "upload-response", kind: contract.ActionUploadResponse, rail: fileRail, prepare: func(s *scene) request {
		return s.onRail("responses", `"name":"response.csv"`, `"content":"`+base64Of(s.bankResponse())+`"`)
	}},

	// Payment clients.
	{name: "disable-webhook", kind: contract.ActionDisableWebhook, prepare: func(s *scene) request {
		return withReason("/api/v1/webhooks/greenbank/" + s.webhook(s.token(client)) + "/disable")
	}},
	{name: "stop-key", kind: contract.ActionStopKey, prepare: func(s *scene) request {
		key := s.apiKey()
		s.webhook(key)
		s.schedulePayment(key)
		return withReason("/api/v1/api-keys/greenbank/" + s.name + "/stop")
	}},
	{name: "issue-key", kind: contract.ActionIssueKey, prepare: func(s *scene) request {
		return s.newKeyRequest("issue", "first", `"accounts":["MSISDN/27710101999"]`)
	}},
	{name: "rotate-key", kind: contract.ActionRotateKey, prepare: func(s *scene) request {
		s.act(s.newKeyRequest("issue", "first"))
		return s.newKeyRequest("rotate", "second")
	}},
	{name: "revoke-key", kind: contract.ActionRevokeKey, prepare: func(s *scene) request {
		s.act(s.newKeyRequest("issue", "first"))
		return s.onKey("revoke")
	}},

	// Statements and breaks.
	{name: "accept-statement", kind: contract.ActionAcceptStatement, rail: payingRail, onlyIfListed: true, prepare: func(s *scene) request {
		run, _ := s.upload("7.00")
		return withReason(run + "/accept")
	}},
	{name: "withdraw-statement", kind: contract.ActionWithdrawStatement, rail: payingRail, prepare: func(s *scene) request {
		return withReason(s.statement("7.00") + "/withdraw")
	}},
	{name: "assign-break", kind: contract.ActionAssignBreak, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("7.00"), "assign", `"assignee":"clerk"`)
	}},
	{name: "note-break", kind: contract.ActionNoteBreak, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("7.00"), "note")
	}},
	{name: "settle-break", kind: contract.ActionSettle, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("7.00"), "dismiss")
	}},
	{name: "settle-suspense", kind: contract.ActionSettle, hub: strayMoneyHub, prepare: func(s *scene) request {
		const funding = "/api/v1/ledgers/greenbank/accounts/green-suspense/fund"
		s.act(withReason(funding, `"amount":{"amount":"15","currency":"USD"}`, `"reference":"STRAY-1"`))
		s.reconcile()
		return onBreak(s.await("/api/v1/breaks?kind=suspense-difference", "no open item").field("items.0.id"), "dismiss")
	}},
	{name: "book-match", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		payment := s.payOut("COMMITTED")
		return onBreak(s.breakOfRow("-10.00"), "book", `"as":"match"`, `"transactionId":"`+payment+`"`)
	}},
	{name: "book-credit", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("7.00"), "book", `"as":"credit"`, `"account":"green-shop"`)
	}},
	{name: "book-return", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		payment := s.payOut("COMMITTED")
		return onBreak(s.breakOfRow("10.00"), "book", `"as":"return"`, `"transactionId":"`+payment+`"`)
	}},
	{name: "book-charge", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("-0.25"), "book", `"as":"charge"`, `"ruleLimit":"1.00"`)
	}},
	{name: "book-transfer", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("300.00"), "book", `"as":"transfer"`)
	}},
	{name: "book-write-off", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.breakOfRow("-7.00"), "book", `"as":"write-off"`)
	}},
	{name: "book-reversal", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return onBreak(s.booked(), "reverse")
	}},
	{name: "book-end-rule", kind: contract.ActionBook, rail: payingRail, prepare: func(s *scene) request {
		return withReason("/api/v1/booking-rules/greenbank/" + s.booked(`"ruleLimit":"1.00"`) + "/end")
	}},
	{name: "sign-day", kind: contract.ActionSignDay, hub: idleHub, prepare: func(s *scene) request {
		s.reconcile()
		return withReason("/api/v1/day-closes/greenbank/" + today + "/sign")
	}},

	// The whole hub.
	{name: "apply-settings", kind: contract.ActionApplySettings, hub: idleHub, prepare: func(s *scene) request {
		return withReason("/api/v1/settings", `"document":`+encode(s.settingsInKenya()))
	}},
	{name: "recover", kind: contract.ActionRecover, hub: restoredHub, prepare: func(s *scene) request {
		s.backUp()
		s.restore()
		return withReason("/api/v1/recovery")
	}},
	{name: "skip-recovery", kind: contract.ActionSkipRecovery, hub: restoredHub, prepare: func(s *scene) request {
		s.backUp()
		s.restore()
		return withReason("/api/v1/recovery/skip")
	}},
}
