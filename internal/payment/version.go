package payment

// RulesVersion selects the rules by which a journal is folded. Each read of a journal runs admission again, so a payment keeps the
// version that it started with, and a released version never changes.
type RulesVersion int

// The versions.
const (
	// FirstRules are those of data format 3, whose terms name no version.
	FirstRules RulesVersion = 0
	// SecondRules are those of data format 4.
	SecondRules RulesVersion = 1
	// ThirdRules are those of data format 5.
	ThirdRules RulesVersion = 2
	// FourthRules are those of data formats 6 and 7.
	FourthRules RulesVersion = 3
	// FifthRules are those of the payments that start on data format 8.
	FifthRules RulesVersion = 4
	// SixthRules are those of the payments that start on data format 9.
	SixthRules RulesVersion = 5
	// CurrentRules are those of the payments that start on [CurrentFormat].
	CurrentRules RulesVersion = 6
)

// CurrentFormat is the newest data format. A hub stores nothing that the format before it cannot read, until the cluster writes this one.
const CurrentFormat = 10

// Ruleset lists every difference between the versions. The zero value is [FirstRules].
type Ruleset struct {
	restoreRules
	startRules

	// Queues makes unsent work wait for its place until it expires. Completions wait too, a payment that has waited looks its
	// parties up again, and an operator can decide a pending operation.
	Queues bool
	// CircularRoutes lets a payout stay on any rail of its route, and go back to one that has recovered.
	CircularRoutes bool
	// Cancels heeds a [SignalCancellation].
	Cancels bool
	// Returns has a success queried again if a callback came during its query.
	Returns bool
	// VerifiesReceipts heeds [Controls.Unverified].
	VerifiesReceipts bool
	// LateCharges takes a charge from a callback that comes after the success.
	LateCharges bool

	// StrictResults puts a payment in doubt if a result fits none of its operations.
	StrictResults bool

	// ScreensEveryCredit screens the customers of splits, and a payee whose name or account was found after the hooks had run.
	// It also lets a second run of the hooks reject the payment.
	ScreensEveryCredit bool
	// WholeSuspense sends a rejected or cancelled collection to suspense, and drops the fees, splits and exchange of money that goes there.
	WholeSuspense bool
	// StrictEdits rejects a second task that uses a default id, and heeds [Settings.MaxFees], [Checks.Strict] and [Checks.RateBands].
	StrictEdits bool

	// Claims admits the credit of a rail's money only after a [Claim] of its receipt.
	Claims bool
	// Remainder keeps a place from unwinding a payment on which a refund, a return or an assignment has drawn.
	Remainder bool
	// PinsPayer has a scheduled payment find its payer's account when it is accepted.
	PinsPayer bool
	// SlowRails records [Outcome.ExpectedBy] and [Outcome.Cancellable], and lets a submission seal a payout.
	SlowRails bool

	// OpenSplits lets a split reach a further account system, or replace the payee's leg. Lookups record the parties' attributes.
	OpenSplits bool
	// ClaimsDecisions also requires a [Claim] of a collection that an operator has decided without any reference.
	ClaimsDecisions bool
	// ThrottledPrompts gives a collection as long as a queue would, if a rate limit has left its outcome unknown.
	ThrottledPrompts bool

	// Products lets the terms record [Checks.Products], and gives a hook's separate instance a subject. An executor of an earlier release
	// would skip those fees and hooks, so it must not read such a payment.
	Products bool
}

// startRules are the rules about the payments that flows start.
type startRules struct {
	// Grants lets a flow start payments under named grants. Such a start may ask the caller for the payment's confirmation.
	// A recovery also brings back the starts that have failed.
	Grants bool
	// Refusals heeds [Start.Refusal]. An executor of an earlier release would pay such a payment, so it must not read it.
	// A fee task then also charges a refund only if its request says so.
	Refusals bool
}

// restoreRules are the rules that matter only after a restore.
type restoreRules struct {
	// KeepsSuspense keeps a recovery from undoing a diversion to suspense that came after the restore.
	KeepsSuspense bool
	// StopsAfterRestore records a cancellation or an expiry while it is still unknown what ran before a restore.
	StopsAfterRestore bool
	// StableEvents keeps the id of an outcome's event across a restore, and lets the versions after it exceed the lost ones.
	StableEvents bool
	// NewOutcomeAfterDoubt gives a new id to the outcome of a payment that was in doubt in the backup. It may announce another state
	// first, which receivers would keep if they dropped the outcome as a copy of a lost one.
	NewOutcomeAfterDoubt bool
}

var rulesets = func() map[RulesVersion]Ruleset {
	second := Ruleset{
		restoreRules: restoreRules{KeepsSuspense: true},

		Cancels:          true,
		Queues:           true,
		CircularRoutes:   true,
		Returns:          true,
		VerifiesReceipts: true,
		LateCharges:      true,

		StrictResults: true,

		ScreensEveryCredit: true,
		WholeSuspense:      true,
		StrictEdits:        true,
	}
	third := second
	third.Claims, third.Remainder, third.PinsPayer, third.StopsAfterRestore = true, true, true, true
	third.StableEvents = true
	third.SlowRails = true
	fourth := third
	fourth.OpenSplits, fourth.ClaimsDecisions = true, true
	fifth := fourth
	fifth.Grants, fifth.ThrottledPrompts = true, true

	sixth := fifth
	sixth.Products, sixth.NewOutcomeAfterDoubt = true, true
	current := sixth
	current.Refusals = true
	return map[RulesVersion]Ruleset{
		FirstRules: {}, SecondRules: second, ThirdRules: third, FourthRules: fourth, FifthRules: fifth, SixthRules: sixth,
		CurrentRules: current,
	}
}()

// Ruleset returns the rules of the payment. The fold has rejected a version that this release does not know.
func (t Terms) Ruleset() Ruleset { return rulesets[t.Rules] }
