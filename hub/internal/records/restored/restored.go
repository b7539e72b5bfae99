// Package restored holds earlier work back between a restore and its recovery.
//
// A backup lacks the cancellations, rejections and refunds that came after it. Until a recovery has brought them back, nothing from before
// the restore may begin to move money. The engine knows when it was restored, and a register records each recovery.
//
// An engine that began empty or went back without a restore lacks even more, and only its stores show that. [Stop] then begins the same
// wait, for all work.
package restored

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// ErrAwaitsRecovery is why work from before a restore waits.
var ErrAwaitsRecovery = errors.New("the hub was restored from a backup, and this waits for payhub backup recover")

const (
	entryRecovered = "recovered"
	// entryStopped is followed by what was found, so that all nodes record one stop.
	entryStopped = "stopped "
	pollInterval = 5 * time.Second
	// rereadTimeout bounds what a partition without a quorum costs the payments of the others.
	rereadTimeout = time.Second
)

// StopDelay is how long a [Barrier] may not know of a [Stop].
const StopDelay = 5 * time.Second

// ErrOtherLog is why all work waits after a [Stop]. It is also an [ErrAwaitsRecovery].
var ErrOtherLog error = otherLogError{}

type otherLogError struct{}

func (otherLogError) Error() string {
	return "the hub is stopped, because its stores have records that its engine lacks"
}

func (otherLogError) Is(target error) bool { return target == ErrAwaitsRecovery }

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
	// AwaitsRecovery is true after a restore or a [Stop], until [End] is called.
	AwaitsRecovery bool `json:"-"`
	// OtherLog is the last stop since the restore.
	OtherLog OtherLog `json:"-"`
}

// OtherLog is a stop because of a store that has another log. It is zero if there was none.
type OtherLog struct {
	Active              bool
	StoppedAt, LiftedAt time.Time
}

// Finding is where another log ends in the store of an exporter.
type Finding struct {
	Exporter  string `json:"exporter"`
	Partition int32  `json:"partitionId"`
	Position  int64  `json:"position"`
}

// Stop makes all work wait until [End] is called, or the engine is restored. It reports whether it has begun a stop. A store that
// still has another log after that stops the hub again, because it is no longer filled.
func Stop(ctx context.Context, engine register.Engine, f Finding) (begun bool, err error) {
	// Last would wait for the comparison that has made this finding.
	earlier, err := engine.Lookup(ctx, recoveriesKey)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return false, err
	}
	recorded := map[string]int{}
	for _, e := range earlier.Journal {
		recorded[e.Name]++
	}
	name := fmt.Sprintf("%s%s %d %d %d", entryStopped, f.Exporter, f.Partition, f.Position, recorded[entryRecovered])
	if recorded[name] > 0 {
		return false, nil
	}
	recoveries := register.Register{Engine: engine, Key: recoveriesKey}
	return true, recoveries.Append(ctx, register.Pin(), sdk.Append{Name: name, Variables: f, Unique: true})
}

// Last reads the last restore.
func Last(ctx context.Context, engine Engine) (Restore, error) {
	var last Restore
	switch view, err := engine.Lookup(ctx, restoreKey); {
	case errors.Is(err, sdk.ErrNotSupported): // the role connectors also runs on Zeebe
		return Restore{}, nil
	case errors.Is(err, sdk.ErrNotFound):
	case err != nil:
		return Restore{}, err
	default:
		last = Restore{At: view.EndedAt, AwaitsRecovery: true}
		if view.CreatedAt.UnixMilli() > 0 {
			last.BackupAt = view.CreatedAt
		}
	}
	recoveries, err := engine.Lookup(ctx, recoveriesKey)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return Restore{}, err
	}
	for _, e := range recoveries.Journal {
		if strings.HasPrefix(e.Name, entryStopped) && e.At.After(last.At) {
			last.AwaitsRecovery, last.OtherLog.Active, last.OtherLog.StoppedAt = true, true, e.At
		}
		if e.Name != entryRecovered {
			continue
		}
		if last.OtherLog.Active {
			last.OtherLog.Active, last.OtherLog.LiftedAt = false, e.At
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

// CheckReservation is [Check] for a reservation. That moves no money, so a hub that was never restored need not look for a [Stop].
func CheckReservation(ctx context.Context, engine Engine, accepted time.Time) error {
	if _, err := engine.Lookup(ctx, restoreKey); errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	return Check(ctx, engine, accepted)
}

// Barrier is [Check] for the path of every payment. Once no recovery is awaited, one caller in each [StopDelay] reads again.
type Barrier struct {
	engine Engine
	// staysLifted is true if it never reads again.
	staysLifted bool
	// lifted is nil while each caller must read.
	lifted atomic.Pointer[reading]
}

type reading struct {
	last Restore
	at   time.Time
}

// NewBarrier returns a barrier that has read nothing yet.
func NewBarrier(engine Engine) *Barrier { return &Barrier{engine: engine} }

// NewRestoreBarrier returns a barrier that reads nothing once it is lifted. Its caller's work must also pass one that looks for a [Stop].
func NewRestoreBarrier(engine Engine) *Barrier { return &Barrier{engine: engine, staysLifted: true} }

// Check is like the function [Check].
func (b *Barrier) Check(ctx context.Context, accepted time.Time) error {
	last, err := b.read(ctx)
	switch {
	case err != nil:
		return err
	case last.OtherLog.Active:
		return &sdk.Busy{After: pollInterval, Cause: ErrOtherLog}
	case last.AwaitsRecovery && !accepted.After(last.At):
		return &sdk.Busy{After: pollInterval, Cause: ErrAwaitsRecovery}
	}
	return nil
}

// CheckStop returns [ErrOtherLog] during a [Stop], and when the last one was lifted.
func (b *Barrier) CheckStop(ctx context.Context) (liftedAt time.Time, err error) {
	last, err := b.read(ctx)
	if last.OtherLog.Active {
		err = ErrOtherLog
	}
	return last.OtherLog.LiftedAt, err
}

func (b *Barrier) read(ctx context.Context) (Restore, error) {
	known, now := b.lifted.Load(), time.Now()
	if known != nil && (b.staysLifted || now.Sub(known.at) < StopDelay) {
		return known.last, nil
	}
	if known != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, rereadTimeout)
		defer cancel()
		// Under traffic, the others go on while one caller reads. After a quiet time, what is known is too old for that.
		isRecent := now.Sub(known.at) < 2*StopDelay
		if isRecent && !b.lifted.CompareAndSwap(known, &reading{last: known.last, at: now}) {
			return known.last, nil
		}
	}
	last, err := Last(ctx, b.engine)
	if err != nil && known != nil {
		last, err = known.last, nil
	}
	if err != nil || last.AwaitsRecovery {
		b.lifted.Store(nil)
	} else {
		b.lifted.Store(&reading{last: last, at: now})
	}
	return last, err
}

// End lets earlier work continue. It does nothing unless a recovery is awaited.
func End(ctx context.Context, engine register.Engine) error {
	last, err := Last(ctx, engine)
	if !last.AwaitsRecovery {
		return err
	}
	recoveries := register.Register{Engine: engine, Key: recoveriesKey}
	return recoveries.Append(ctx, register.Pin(), sdk.Append{Name: entryRecovered, Variables: last})
}
