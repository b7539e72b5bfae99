package contract

// The kinds of actions that draw on one leg of a payment. ActionDetails.From has the id of that leg, and Amount what is drawn.
const (
	ActionCorrect           ActionKind = "correct"            // the money of a credit goes elsewhere; ActionDetails.To has the role there
	ActionRecoverReceivable ActionKind = "recover-receivable" // an account pays what is owed
	ActionWriteOff          ActionKind = "write-off"          // the tenant bears what is owed
)

// ActionPayAgain repeats a failed payment that a flow, a hook or an agreement has started.
const ActionPayAgain ActionKind = "pay-again"

var correctionActions = []ActionKind{ActionCorrect, ActionRecoverReceivable, ActionWriteOff, ActionPayAgain}
