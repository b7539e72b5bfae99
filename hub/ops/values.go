package ops

import "github.com/payhub/payhub/internal/ops"

// The store's constants. Package [ops] documents each.
const (
	ActionProcess             = ops.ActionProcess
	Active                    = ops.Active
	BatchCancelled            = ops.BatchCancelled
	BatchDone                 = ops.BatchDone
	BatchEventAccepted        = ops.BatchEventAccepted
	BatchEventCancelRequested = ops.BatchEventCancelRequested
	BatchEventCompleted       = ops.BatchEventCompleted
	BatchEventHeld            = ops.BatchEventHeld
	BatchEventRejected        = ops.BatchEventRejected
	BatchProcess              = ops.BatchProcess
	BatchRunning              = ops.BatchRunning
	BreakBalanceGap           = ops.BreakBalanceGap
	BreakCleared              = ops.BreakCleared
	BreakClosed               = ops.BreakClosed
	BreakDifferentAccount     = ops.BreakDifferentAccount
	BreakDifferentAmount      = ops.BreakDifferentAmount
	BreakDifferentDirection   = ops.BreakDifferentDirection
	BreakDifferentState       = ops.BreakDifferentState
	BreakDuplicate            = ops.BreakDuplicate
	BreakMissingInBooks       = ops.BreakMissingInBooks
	BreakMissingInHub         = ops.BreakMissingInHub
	BreakMissingInStatement   = ops.BreakMissingInStatement
	BreakOpen                 = ops.BreakOpen
	BreakSource               = ops.BreakSource
	BreakStaleHold            = ops.BreakStaleHold
	BreakSuspense             = ops.BreakSuspense
	BreakWrongTotal           = ops.BreakWrongTotal
	CategoryCharges           = ops.CategoryCharges
	CategoryFees              = ops.CategoryFees
	CategoryIn                = ops.CategoryIn
	CategoryInFlight          = ops.CategoryInFlight
	CategoryOut               = ops.CategoryOut
	CategoryRefunds           = ops.CategoryRefunds
	CategorySuspense          = ops.CategorySuspense
	CategoryTransfers         = ops.CategoryTransfers
	CategoryWriteOffs         = ops.CategoryWriteOffs
	Completed                 = ops.Completed
	Connections               = ops.Connections
	Correlated                = ops.Correlated
	DeliveryFailed            = ops.DeliveryFailed
	DeliveryPending           = ops.DeliveryPending
	DeliverySucceeded         = ops.DeliverySucceeded
	Destroyed                 = ops.Destroyed
	Entered                   = ops.Entered
	Equal                     = ops.Equal
	Exists                    = ops.Exists
	Failed                    = ops.Failed
	Greater                   = ops.Greater
	GreaterOrEqual            = ops.GreaterOrEqual
	In                        = ops.In
	InboundProcess            = ops.InboundProcess
	Left                      = ops.Left
	Less                      = ops.Less
	LessOrEqual               = ops.LessOrEqual
	Like                      = ops.Like
	MigratedElement           = ops.MigratedElement
	MigratedIncident          = ops.MigratedIncident
	MigratedInstance          = ops.MigratedInstance
	MigratedJob               = ops.MigratedJob
	MigratedSubscription      = ops.MigratedSubscription
	MigratedTimer             = ops.MigratedTimer
	NotEqual                  = ops.NotEqual
	NotIn                     = ops.NotIn
	PartlyRefunded            = ops.PartlyRefunded
	PartlyReturned            = ops.PartlyReturned
	PlaceBooks                = ops.PlaceBooks
	PlaceRailPrefix           = ops.PlaceRailPrefix
	PlaceReceivables          = ops.PlaceReceivables
	PlaceTenantPrefix         = ops.PlaceTenantPrefix
	PlaceTenants              = ops.PlaceTenants
	Raised                    = ops.Raised
	ReconciliationBreaks      = ops.ReconciliationBreaks
	ReconciliationClean       = ops.ReconciliationClean
	ReconciliationFailed      = ops.ReconciliationFailed
	ReconciliationRunning     = ops.ReconciliationRunning
	Refunded                  = ops.Refunded
	Renamed                   = ops.Renamed
	Resolved                  = ops.Resolved
	Returned                  = ops.Returned
	Set                       = ops.Set
	Shortened                 = ops.Shortened
	Taken                     = ops.Taken
	Terminated                = ops.Terminated
	WebhookEntry              = ops.WebhookEntry
)

// The store's errors and lists. They are the same values as in package [ops], so errors.Is matches either name.
var (
	ErrCursor      = ops.ErrCursor
	ErrFilter      = ops.ErrFilter
	ErrLeaseLost   = ops.ErrLeaseLost
	ErrMoved       = ops.ErrMoved
	ErrNoSavepoint = ops.ErrNoSavepoint
	ErrNotFound    = ops.ErrNotFound
	ErrTooMuch     = ops.ErrTooMuch
	ErrUnavailable = ops.ErrUnavailable
)
