package contract

// The kinds of actions on a tenant's rails, and on money that has arrived on one.
const (
	ActionPauseRail    ActionKind = "pause-rail"    // nothing more is sent on the rail
	ActionResumeRail   ActionKind = "resume-rail"   // the payouts that have waited are sent
	ActionRegisterRail ActionKind = "register-rail" // the provider gets the hub's addresses
	ActionAssign       ActionKind = "assign"        // a payment's money goes from the suspense account to another account
	ActionReturn       ActionKind = "return"        // what a rail has undone of a payment is booked
)

// ActionConfirmMove lets open payments continue at the new address of an account system or a rail.
const ActionConfirmMove ActionKind = "confirm-move"

var railActions = []ActionKind{
	ActionPauseRail, ActionResumeRail, ActionRegisterRail, ActionConfirmMove, ActionAssign, ActionReturn,
	ActionSealSubmission, ActionDecideSubmission, ActionUploadResponse,
}
