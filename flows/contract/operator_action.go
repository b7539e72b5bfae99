package contract

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// OperatorActionFlow is the process id of the flow by which an operator acts.
const OperatorActionFlow = "operator-action"

// JobOperatorAct carries out an [OperatorAction]; it writes VarActionResult.
const JobOperatorAct = "operator.act"

// MessageOperatorApproval is the message by which a second person agrees to an action, or refuses it. Its correlation key is
// [OperatorAction.ID], its variables are an [ApprovalMessage].
const MessageOperatorApproval = "operator-approval"

// MessageOperatorContinue makes a suspended action check its [Intervention]s again. Its correlation key is [OperatorAction.ID].
const MessageOperatorContinue = "operator-continue"

// The variables of OperatorActionFlow.
const (
	VarAction       = "action"       // OperatorAction
	VarApproval     = "approval"     // Approval, from MessageOperatorApproval
	VarActionResult = "actionResult" // ActionResult

	// These two are set by the operations API and read only by JobOperatorAct.
	VarActionSuspension   = "actionSuspension"   // Intervention
	VarActionCancellation = "actionCancellation" // Intervention
)

func operatorVariables() []string { return []string{VarAction, VarApproval, VarActionResult} }

// ActionKind is what an operator does.
type ActionKind string

// The kinds of actions.
const (
	ActionRetry        ActionKind = "retry"         // incidents are resolved, and their jobs get new attempts
	ActionResolve      ActionKind = "resolve"       // the same, after variables were mended
	ActionCancel       ActionKind = "cancel"        // instances are ended where they stand
	ActionSetVariables ActionKind = "set-variables" // an instance gets variables
	ActionMove         ActionKind = "move"          // a token of an instance goes to another element
	ActionMigrate      ActionKind = "migrate"       // instances go to another process definition
	ActionDecide       ActionKind = "decide"        // a payment in doubt is told what became of an operation
	ActionRefund       ActionKind = "refund"        // a payment is given back
	ActionSettle       ActionKind = "settle"        // a message from outside that nobody waited for is decided about
	ActionApproveBatch ActionKind = "approve-batch" // a batch that is held as a possible duplicate is paid

	ActionAssignBreak ActionKind = "assign-break" // reconciliation breaks get an owner
	ActionNoteBreak   ActionKind = "note-break"   // reconciliation breaks get the reason as a note
	ActionSignDay     ActionKind = "sign-day"     // a tenant's day is closed; the approval is the second signature

	ActionApproveNewRows ActionKind = "approve-new-rows" // a held batch is paid without its duplicate rows
	ActionRecover        ActionKind = "recover"          // a restored hub gets what happened after its backup, and earlier work continues
	ActionSkipRecovery   ActionKind = "skip-recovery"    // earlier work continues after a restore without that
)

// ActionKinds lists every kind.
func ActionKinds() []ActionKind {
	kinds := append([]ActionKind{
		ActionRetry, ActionResolve, ActionCancel, ActionSetVariables, ActionMove, ActionMigrate, ActionDecide, ActionRefund, ActionSettle,
		ActionApproveBatch, ActionEngine, ActionApplySettings, ActionBook, ActionDisableWebhook, ActionStopKey, ActionWithdrawStatement,
		ActionAcceptStatement, ActionIssueKey, ActionRotateKey, ActionRevokeKey,
	}, slices.Concat(accountActions, railActions, correctionActions)...)
	return append(kinds, ActionAssignBreak, ActionNoteBreak, ActionSignDay, ActionApproveNewRows, ActionRecover, ActionSkipRecovery)
}

// OperatorAction is what an operator does, to what, and why.
type OperatorAction struct {
	ID      string         `json:"id"`
	Kind    ActionKind     `json:"kind"`
	By      string         `json:"by"`
	Reason  string         `json:"reason"`
	At      time.Time      `json:"at"`
	Targets []ActionTarget `json:"targets"`

	// Subject identifies the user behind By, who may have other names too. It is empty for a caller without a token.
	Subject string `json:"subject,omitempty"`
	// Owner is the name or the subject (sub) of the user who holds the API key that By names.
	Owner string `json:"owner,omitempty"`
	// Tenant is the one tenant that all targets belong to, if there is one and the caller was authenticated.
	Tenant string `json:"tenantId,omitempty"`
	// Approval says that a second person has to agree, until Until.
	Approval bool      `json:"approval"`
	Until    time.Time `json:"until,omitzero"`
	// Effect tells the approver what the action does and what it risks, as the hub saw that at the request.
	Effect string `json:"effect,omitempty"`
	// TypedEffect has the same as data. It is nil in an action that a release up to data format 5 has stored.
	TypedEffect *ActionEffect `json:"typedEffect,omitempty"`

	ActionDetails
}

// ActionTarget names what an action is done to: a payment, an instance, an incident or a message from outside.
type ActionTarget struct {
	TransactionID string `json:"transactionId,omitempty"`
	Tenant        string `json:"tenantId,omitempty"` // refund: who gives back
	Instance      int64  `json:"processInstanceKey,string,omitempty"`
	Incident      int64  `json:"incidentKey,string,omitempty"`
	Job           int64  `json:"jobKey,string,omitempty"`
	Message       string `json:"inboxKey,omitempty"`
	Account       string `json:"account,omitempty"`                   // of Tenant
	Batch         string `json:"batchId,omitempty"`                   // of Tenant
	Rail          string `json:"rail,omitempty"`                      // of Tenant
	Token         int64  `json:"elementInstanceKey,string,omitempty"` // move of a batch: the token
	Element       string `json:"elementId,omitempty"`                 // move of a batch: where the token stands
	Break         string `json:"breakId,omitempty"`                   // of a reconciliation
	Day           string `json:"day,omitempty"`                       // sign-day: the date, of Tenant
	Webhook       string `json:"webhookId,omitempty"`                 // of Tenant

	// Holder is that of Account when an assignment was requested, and AccountCode says why the account could not take the money then.
	// Both are empty if the account system did not respond.
	Holder      string `json:"holder,omitempty"`
	AccountCode Code   `json:"accountCode,omitempty"`

	Despite string `json:"despite,omitempty"` // refund: an earlier refund of TransactionID that no longer counts

	Booking *Booking `json:"booking,omitempty"` // book: what becomes of Break

	Statement *StatementTarget `json:"statement,omitempty"` // accept-statement, withdraw-statement: of Tenant and Day

	Submission *SubmissionTarget `json:"submission,omitempty"` // of Tenant and Rail
}

// ActionDetails is what some kinds of actions need beside their targets.
type ActionDetails struct {
	Retries   int32           `json:"retries,omitempty"`                   // retry, resolve: attempts that a job gets
	Variables json.RawMessage `json:"variables,omitempty"`                 // resolve, set-variables, decide for a flow of Payment Hub EE: a JSON object
	Scope     int64           `json:"elementInstanceKey,string,omitempty"` // set-variables: whose; move: the token
	From      string          `json:"from,omitempty"`                      // move: the element that the token leaves
	To        string          `json:"to,omitempty"`                        // move: the element that it goes to
	Settled   bool            `json:"settled,omitempty"`                   // move: what became of the money was looked up at the ledgers
	Operation Operation       `json:"operation,omitempty"`                 // decide: which one is in doubt
	Decision  Decision        `json:"decision,omitempty"`
	Reference string          `json:"reference,omitempty"` // decide: what the ledger calls it; confirm-move: the new host
	Amount    *Amount         `json:"amount,omitempty"`    // refund, assign: what to move; all of it without
	Settle    InboxAction     `json:"settle,omitempty"`    // settle: what is done about the message
	Attach    *Attachment     `json:"attach,omitempty"`    // settle by attaching: to whom

	PaymentDetails

	Identity string `json:"identity,omitempty"` // confirm-move: the digest that names the new system

	NewAccount *AccountDetails `json:"newAccount,omitempty"` // open-account

	Assignee string          `json:"assignee,omitempty"` // assign-break: the new owner; empty for none
	DayClose json.RawMessage `json:"dayClose,omitempty"` // sign-day: the figures that are signed

	Since time.Time `json:"since,omitzero"` // recover: when the backup was taken

	Elements map[string]string `json:"elements,omitempty"`                          // migrate, move of a batch: target by source element id
	Target   int64             `json:"targetProcessDefinitionKey,string,omitempty"` // migrate
}

// PaymentDetails are the details of the actions on payments and batches.
type PaymentDetails struct {
	Pending    bool  `json:"pending,omitempty"`    // decide: the operation is pending at its provider, and not in doubt
	ReturnFees bool  `json:"returnFees,omitempty"` // refund: the payment's fees go back too
	LeaveOut   []int `json:"leaveOut,omitempty"`   // approve-batch, approve-new-rows: the numbers of the rows that are not paid
}

// ApprovalMessage is the content of MessageOperatorApproval.
type ApprovalMessage struct {
	Approval Approval `json:"approval"`
}

// Approval is what a second person says to an action.
type Approval struct {
	Approve bool      `json:"approve"`
	By      string    `json:"by"`
	Reason  string    `json:"reason"`
	At      time.Time `json:"at"`
	// Subject is as in [OperatorAction].
	Subject string `json:"subject,omitempty"`
	// LeaveOut has further rows of a batch that are not paid.
	LeaveOut []int `json:"leaveOut,omitempty"`
}

// WithoutRows returns an action that also leaves some rows of its batch out.
func (a OperatorAction) WithoutRows(rows []int) OperatorAction {
	a.LeaveOut = slices.Compact(slices.Sorted(slices.Values(slices.Concat(a.LeaveOut, rows))))
	return a
}

// Intervention is an operator's request to suspend or cancel a batch operation.
type Intervention struct {
	By     string    `json:"by"`
	Reason string    `json:"reason"`
	At     time.Time `json:"at"`
	Lifted bool      `json:"lifted,omitempty"` // the request ends a suspension
}

// ActionOutcome is what came of an action as a whole.
type ActionOutcome string

// The outcomes.
const (
	ActionDone    ActionOutcome = "done"
	ActionPartly  ActionOutcome = "partly"  // some targets could not be acted on
	ActionFailed  ActionOutcome = "failed"  // none could
	ActionExpired ActionOutcome = "expired" // nobody agreed in time; nothing was done

	ActionSuspended ActionOutcome = "suspended" // the targets after the last item wait for a resumption
	ActionCancelled ActionOutcome = "cancelled" // the targets after the last item were left alone
)

// ActionResult is what came of an action, target by target.
type ActionResult struct {
	Outcome ActionOutcome `json:"outcome"`
	Items   []ActionItem  `json:"items,omitempty"`
}

// ActionItem is what came of an action at one target.
type ActionItem struct {
	ActionTarget
	Done   bool   `json:"done"`
	Detail string `json:"detail"`             // a sentence for a person
	Gone   bool   `json:"gone,omitempty"`     // the engine had nothing, or nothing any more, that this could be done to
	Refund string `json:"refundId,omitempty"` // refund: the transaction id of the refund
	Fact   Fact   `json:"fact,omitzero"`      // what Detail says, as a code and fields
}

// Stating returns the item with its fact.
func (i ActionItem) Stating(fact Fact) ActionItem {
	i.Fact = fact
	return i
}

// ActionState is where an action stands.
type ActionState string

// The states of an action. See [ActionState.Final].
const (
	ActionStateWaiting ActionState = "WAITING" // for a second person
	ActionStateRunning ActionState = "RUNNING"
	ActionStateDone    ActionState = "DONE"
	ActionStatePartly  ActionState = "PARTLY"
	ActionStateFailed  ActionState = "FAILED"  // nothing was done: actionResult says why, or the instance was cancelled
	ActionStateRefused ActionState = "REFUSED" // the second person said no
	ActionStateExpired ActionState = "EXPIRED" // nobody agreed in time

	ActionStateSuspended ActionState = "SUSPENDED"
	ActionStateCancelled ActionState = "CANCELLED" // actionResult has what was done before
)

// Final reports whether an action in this state has ended.
func (s ActionState) Final() bool {
	return s != ActionStateWaiting && s != ActionStateRunning && s != ActionStateSuspended
}

// ActionStates lists every state.
func ActionStates() []ActionState {
	return []ActionState{
		ActionStateWaiting, ActionStateRunning, ActionStateDone, ActionStatePartly, ActionStateFailed, ActionStateRefused, ActionStateExpired,
		ActionStateSuspended, ActionStateCancelled,
	}
}

// ActionRecord is all that the log knows of an action: the root variables of its instance.
type ActionRecord struct {
	Action   OperatorAction `json:"action"`
	Approval *Approval      `json:"approval,omitempty"`
	Result   *ActionResult  `json:"actionResult,omitempty"`

	Suspension   *Intervention `json:"actionSuspension,omitempty"`
	Cancellation *Intervention `json:"actionCancellation,omitempty"`
}

// Suspended reports whether a suspension is requested. The action may not have stopped yet.
func (r ActionRecord) Suspended() bool { return r.Suspension != nil && !r.Suspension.Lifted }

// Agreed says whether a second person agreed. The person who wants an action is no second one.
func (r ActionRecord) Agreed() bool {
	return r.Approval != nil && r.Approval.Approve && r.Approval.Independent(r.Action)
}

// Independent reports whether an approval is by another user than its action: both the names and the subjects must differ,
// and the approver must not own the requester's key.
func (a Approval) Independent(action OperatorAction) bool {
	sameSubject := a.Subject != "" && a.Subject == action.Subject
	isOwner := action.Owner != "" && (a.By == action.Owner || strings.HasSuffix(a.Subject, "#"+action.Owner))
	return a.By != action.By && !sameSubject && !isOwner
}

// State says where the action stands, from what was answered alone; ended is whether its instance has ended. One that was
// cancelled did nothing.
func (r ActionRecord) State(ended bool) ActionState {
	if r.Cancellation != nil && r.Action.Approval && !r.Agreed() {
		return ActionStateCancelled
	}
	if r.Result != nil {
		switch r.Result.Outcome {
		case ActionSuspended:
			switch {
			case ended:
				return ActionStateCancelled
			case r.Suspended():
				return ActionStateSuspended
			}
			return ActionStateRunning // resumed
		case ActionCancelled:
			return ActionStateCancelled
		case ActionDone:
			return ActionStateDone
		case ActionPartly:
			return ActionStatePartly
		case ActionExpired:
			return ActionStateExpired
		case ActionFailed:
			return ActionStateFailed
		}
	}
	switch {
	case r.Approval != nil && !r.Approval.Approve:
		return ActionStateRefused
	case ended:
		return ActionStateFailed
	case r.Action.Approval && !r.Agreed():
		return ActionStateWaiting
	}
	return ActionStateRunning
}
