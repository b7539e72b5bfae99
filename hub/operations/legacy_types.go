package operations

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/action/admin"
	"github.com/payhub/payhub/hub/internal/action/breaks"
	"github.com/payhub/payhub/hub/internal/backoffice"
	"github.com/payhub/payhub/hub/internal/reconcile"
)

// The bodies of requests and responses, and the types of access checks.
type (
	BatchPreview          = backoffice.BatchPreview
	Cluster               = backoffice.Cluster
	ClusterCopy           = backoffice.ClusterCopy
	ClusterExporter       = backoffice.ClusterExporter
	ClusterNode           = backoffice.ClusterNode
	DefinitionDetail      = backoffice.DefinitionDetail
	Diagnosis             = backoffice.Diagnosis
	DoctorFinding         = backoffice.DoctorFinding
	ErrorCode             = backoffice.ErrorCode
	Expiry                = backoffice.Expiry
	ExporterProgress      = backoffice.ExporterProgress
	Finding               = backoffice.Finding
	Gate                  = backoffice.Gate
	InstanceDetail        = backoffice.InstanceDetail
	LedgerAccount         = backoffice.LedgerAccount
	Level                 = backoffice.Level
	Permission            = backoffice.Permission
	Place                 = backoffice.Place
	PreviewRow            = backoffice.PreviewRow
	PreviewTotal          = backoffice.PreviewTotal
	Problem               = backoffice.Problem
	Rail                  = backoffice.Rail
	ReconciliationRequest = backoffice.ReconciliationRequest
	StatementFile         = backoffice.StatementFile
	SubmissionFile        = backoffice.SubmissionFile
	TransferDetail        = backoffice.TransferDetail
	DayClose              = breaks.DayClose
	Leftover              = admin.Leftover
	Leftovers             = admin.Leftovers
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

// The permissions.
const (
	Read       = backoffice.Read
	Repair     = backoffice.Repair
	Money      = backoffice.Money
	Approve    = backoffice.Approve
	Administer = backoffice.Administer
)

// The levels of a finding.
const (
	Good = backoffice.Good
	Wait = backoffice.Wait
	Bad  = backoffice.Bad
)

// MaxStatement is the size limit of a statement file, in bytes.
const MaxStatement = backoffice.MaxStatement
