// Package restored holds earlier work back between a restore and its recovery.
//
// A backup lacks the cancellations, rejections and refunds that came after it. Until a recovery has brought them back, nothing from before
// the restore may begin to move money. The engine knows when it was restored, and a register records each recovery.
package restored

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/payments/register"
)

// ErrAwaitsRecovery is why work from before a restore waits.
var ErrAwaitsRecovery = errors.New("the hub was restored from a backup, and this waits for payhub backup recover")

const (
	entryRecovered = "recovered"
	pollInterval   = 5 * time.Second
)

var (
	restoreKey    = sdk.OnceKey{API: record.RestoreAPI, Key: "last"}
	recoveriesKey = sdk.OnceKey{Tenant: "operations", API: "recoveries", Key: "all"}
)

// Engine reads instances; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// Restore is the cluster's last restore. It is zero if there was none.
type Restore struct {
	At time.Time `json:"restoredAt"`
	// BackupAt is when the backup was taken. It is zero if the node that responded has joined since the restore.
	BackupAt time.Time `json:"-"`
	// AwaitsRecovery is true until [End] is called.
	AwaitsRecovery bool `json:"-"`
}

// Last reads the last restore.
func Last(ctx context.Context, engine Engine) (Restore, error) {
	view, err := engine.Lookup(ctx, restoreKey)
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return Restore{}, nil
	}
	if err != nil {
		return Restore{}, err
	}
	last := Restore{At: view.EndedAt, AwaitsRecovery: true}
	if view.CreatedAt.UnixMilli() > 0 {
		last.BackupAt = view.CreatedAt
	}
	recoveries, err := engine.Lookup(ctx, recoveriesKey)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return Restore{}, err
	}
	for _, e := range recoveries.Journal {
		if e.Name != entryRecovered {
			continue
		}
		var recovered Restore
		if err := json.Unmarshal(e.Variables, &recovered); err != nil {
			return Restore{}, err
		}
		// Each node has its own time of the same restore, so any later recovery counts.
		if recovered.At.Equal(last.At) || e.At.After(last.At) {
			last.AwaitsRecovery = false
		}
	}
	return last, nil
}

// Check returns [ErrAwaitsRecovery] if work that was accepted at a time must wait. The zero time stands for work of unknown age.
// The error is also an [sdk.Busy], so a job that waits loses no retry.
func Check(ctx context.Context, engine Engine, accepted time.Time) error {
	return NewBarrier(engine).Check(ctx, accepted)
}

// Barrier is [Check] for the path of every payment. It stops reading once no recovery is awaited, because a restore restarts each node.
type Barrier struct {
	engine Engine
	lifted atomic.Bool
}

// NewBarrier returns a barrier that has read nothing yet.
func NewBarrier(engine Engine) *Barrier { return &Barrier{engine: engine} }

// Check is like the function [Check].
func (b *Barrier) Check(ctx context.Context, accepted time.Time) error {
	if b.lifted.Load() {
		return nil
	}
	last, err := Last(ctx, b.engine)
	switch {
	case err != nil:
		return err
	case !last.AwaitsRecovery:
		b.lifted.Store(true)
	case !accepted.After(last.At):
		return &sdk.Busy{After: pollInterval, Cause: ErrAwaitsRecovery}
	}
	return nil
}

// End lets earlier work continue. It does nothing unless a restore awaits its recovery.
func End(ctx context.Context, engine register.Engine) error {
	last, err := Last(ctx, engine)
	if !last.AwaitsRecovery {
		return err
	}
	recoveries := register.Register{Engine: engine, Key: recoveriesKey}
	return recoveries.Append(ctx, register.Pin(), sdk.Append{Name: entryRecovered, Variables: last})
}
