// Package places declares the actions on account systems and rails, and on their accounts and submissions.
package places

import (
	"context"
	"log/slog"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// Kinds declares the actions of this package. On a node without tenants its fields are empty, and Submissions is nil.
type Kinds struct {
	Directory   *places.Directory
	Rails       places.Set
	Submissions *submission.Service
	// Ledgers are the built-in ledgers by tenant.
	Ledgers map[string]*ledger.Ledger
	Tenants *tenant.Directory
	// Store and CatchUp, which waits until the store has all that the log has now, are nil on a node without the operations store.
	Store   *ops.Store
	CatchUp func(context.Context) error
	Log     *slog.Logger
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{
		k.OpenAccount(), k.Fund(), k.BlockAccount(), k.UnblockAccount(), k.SetAttributes(), k.ResumeLedger(),
		k.PauseRail(), k.ResumeRail(), k.RegisterRail(), k.ConfirmMove(),
		k.SealSubmission(), k.DecideSubmission(), k.UploadResponse(),
	}
}
