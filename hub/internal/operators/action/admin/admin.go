// Package admin declares the actions on the hub as a whole: its settings, its recovery, users' engine commands, and what payment clients
// have set up.
package admin

import (
	"github.com/payhub/payhub/connectors/sdk"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
)

// Kinds declares the actions of this package.
type Kinds struct {
	Actions *action.Service
	// Store may be nil.
	Store *ops.Store
	// Settings, Webhooks and Orders are nil on a node without tenants.
	Settings SettingsService
	Webhooks *webhook.Service
	Orders   *v1.API
	Tenants  []string
	// Client is nil on a node that cannot recover. PreviousStore is the address of the operations store from before a restore. It
	// follows from a setting, and is no part of an action, because it may have a password.
	Client        *sdk.Client
	PreviousStore string
	WrapRecoverer recovery.Wrapper
	// FileKeys returns the entries of the node's key file. It is nil on a node that accepts no API keys.
	FileKeys func() []guard.Key
	// Keys has the issued keys.
	Keys *apikeys.Store
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{
		k.ApplySettings(), k.Recover(), k.SkipRecovery(), k.engineCommand(), k.DisableWebhook(), k.StopKey(),
		k.IssueKey(), k.RotateKey(), k.RevokeKey(),
	}
}
