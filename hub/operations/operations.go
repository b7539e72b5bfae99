// Package operations forwards to the operations API.
package operations

import "github.com/payhub/payhub/hub/internal/backoffice"

// The released types.
type (
	API                   = backoffice.API
	BatchControl          = backoffice.BatchControl
	BatchOperation        = backoffice.BatchOperation
	BatchPreview          = backoffice.BatchPreview
	Cluster               = backoffice.Cluster
	ClusterCopy           = backoffice.ClusterCopy
	ClusterExporter       = backoffice.ClusterExporter
	ClusterNode           = backoffice.ClusterNode
	DayClose              = backoffice.DayClose
	DefinitionDetail      = backoffice.DefinitionDetail
	Desk                  = backoffice.Desk
	Diagnosis             = backoffice.Diagnosis
	DoctorFinding         = backoffice.DoctorFinding
	Drafter               = backoffice.Drafter
	Engine                = backoffice.Engine
	ErrorCode             = backoffice.ErrorCode
	Expiry                = backoffice.Expiry
	ExporterProgress      = backoffice.ExporterProgress
	Finding               = backoffice.Finding
	Gate                  = backoffice.Gate
	InstanceDetail        = backoffice.InstanceDetail
	LedgerAccount         = backoffice.LedgerAccount
	Leftover              = backoffice.Leftover
	Leftovers             = backoffice.Leftovers
	Level                 = backoffice.Level
	Migrator              = backoffice.Migrator
	Option                = backoffice.Option
	Permission            = backoffice.Permission
	Place                 = backoffice.Place
	Preview               = backoffice.Preview
	PreviewRow            = backoffice.PreviewRow
	PreviewTotal          = backoffice.PreviewTotal
	Problem               = backoffice.Problem
	Rail                  = backoffice.Rail
	ReconciledTenant      = backoffice.ReconciledTenant
	Reconciler            = backoffice.Reconciler
	ReconcilerOptions     = backoffice.ReconcilerOptions
	ReconciliationRequest = backoffice.ReconciliationRequest
	Refunds               = backoffice.Refunds
	SettingsService       = backoffice.SettingsService
	StatementFile         = backoffice.StatementFile
	StatementRail         = backoffice.StatementRail
	SubmissionFile        = backoffice.SubmissionFile
	TransferDetail        = backoffice.TransferDetail
)

// The released functions.
var (
	Isolate          = backoffice.Isolate
	Loopback         = backoffice.Loopback
	OptionalApproval = backoffice.OptionalApproval
	ReadOnly         = backoffice.ReadOnly
	New              = backoffice.New
	Certificates     = backoffice.Certificates
	Actions          = backoffice.Actions
	Authorize        = backoffice.Authorize
	Clients          = backoffice.Clients
	Clock            = backoffice.Clock
	Doctor           = backoffice.Doctor
	Drafts           = backoffice.Drafts
	Engines          = backoffice.Engines
	ExpiredReturns   = backoffice.ExpiredReturns
	FourEyes         = backoffice.FourEyes
	Inbox            = backoffice.Inbox
	Intake           = backoffice.Intake
	Ledgers          = backoffice.Ledgers
	Logger           = backoffice.Logger
	MaskFields       = backoffice.MaskFields
	Patience         = backoffice.Patience
	Places           = backoffice.Places
	Rails            = backoffice.Rails
	Reconciles       = backoffice.Reconciles
	Recovers         = backoffice.Recovers
	Settings         = backoffice.Settings
	Submissions      = backoffice.Submissions
	Tenants          = backoffice.Tenants
	NewReconciler    = backoffice.NewReconciler
)

// The released constants.
const (
	MaxStatement          = backoffice.MaxStatement
	CancelBatchOperation  = backoffice.CancelBatchOperation
	SuspendBatchOperation = backoffice.SuspendBatchOperation
	ResumeBatchOperation  = backoffice.ResumeBatchOperation
	Good                  = backoffice.Good
	Wait                  = backoffice.Wait
	Bad                   = backoffice.Bad
	Read                  = backoffice.Read
	Repair                = backoffice.Repair
	Money                 = backoffice.Money
	Approve               = backoffice.Approve
	Administer            = backoffice.Administer
)
