// Package batchkey remembers for ever which batches an idempotency key has named. The ids of a batch's rows derive from its own, and
// outlive it at account systems and rails. So a key that is used again needs a new id, also while the operations store is down.
package batchkey

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

const (
	apiKey = "batch.key"
	// entryUse is followed by the number of the earlier uses.
	entryUse = "use "
)

// Of returns the key of an order that is no retry. A client's key has no control character, so it never names a draft.
func Of(order contract.BatchOrder) string {
	if order.Draft {
		return "draft\x1f" + order.CorrelationID
	}
	return order.CorrelationID
}

// Use is the upload of a file under a key. It is recorded before its batch is stored, so that batch may not exist.
type Use struct {
	ID       string `json:"batchId"`
	File     string `json:"file"`
	Checksum string `json:"checksum,omitempty"`
	// At is in ms since the epoch. The engine keeps the batch for at least one retention from then.
	At int64 `json:"at"`
}

// UseOf returns the use that an order makes of its key.
func UseOf(order contract.BatchOrder) Use {
	return Use{ID: order.ID, File: order.AsSubmitted().File, Checksum: order.Checksum, At: order.TakenAt}
}

// HasContentsOf reports whether two uses have the same rows, or the same file under other routes.
func (u Use) HasContentsOf(other Use) bool {
	return u.File == other.File || u.Checksum != "" && u.Checksum == other.Checksum
}

// History has the uses of one key.
type History struct{ register register.Register }

// HistoryOf returns the history of the key whose first batch has an id.
func HistoryOf(engine register.Engine, tenant, firstID string) History {
	return History{register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: apiKey, Key: firstID}}}
}

// Read returns the uses, oldest first.
func (h History) Read(ctx context.Context) (uses []Use, err error) {
	entries, err := h.register.Read(ctx)
	for _, e := range entries {
		if !strings.HasPrefix(e.Name, entryUse) {
			continue
		}
		var use Use
		if err := json.Unmarshal(e.Variables, &use); err != nil {
			return nil, err
		}
		uses = append(uses, use)
	}
	return uses, err
}

// Append adds a use after those that the caller has read, unless another request has added one first. It returns the uses after that.
func (h History) Append(ctx context.Context, read []Use, use Use) ([]Use, error) {
	err := h.register.Append(ctx, register.Pin(), sdk.Append{Name: entryUse + strconv.Itoa(len(read)), Variables: use, Unique: true})
	if err != nil {
		return nil, err
	}
	return h.Read(ctx)
}

// Recover adds a use that a restore has lost, unless the key has a later one. It is idempotent.
func (h History) Recover(ctx context.Context, use Use) error {
	uses, err := h.Read(ctx)
	if err != nil {
		return err
	}
	if len(uses) == 0 || uses[len(uses)-1].At < use.At {
		_, err = h.Append(ctx, uses, use)
	}
	return err
}
