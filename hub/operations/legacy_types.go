package operations

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// Preview says what an action would do.
type Preview struct {
	Kind contract.ActionKind `json:"kind"`
	// Touches is how many payments, instances or incidents the action is about.
	Touches int                     `json:"touches"`
	Targets []contract.ActionTarget `json:"targets"`
	// Approval says that a second person would have to agree.
	Approval bool `json:"approval"`
	// Effect is what would happen, in a sentence.
	Effect string `json:"effect"`
}

// Reconciler compares a tenant's payments of a day with its books. Its Serve method executes the runs.
type Reconciler = reconcile.Service

// ReconcilerOptions configure a Reconciler.
type ReconcilerOptions = reconcile.Options

// ReconciledTenant is a tenant whose books a Reconciler can read.
type ReconciledTenant = reconcile.Tenant

// StatementRail is a rail whose statement a Reconciler can read.
type StatementRail = reconcile.StatementRail

// MaxStatement is the size limit of a statement file, in bytes.
const MaxStatement = backoffice.MaxStatement
