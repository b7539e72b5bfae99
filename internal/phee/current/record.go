package current

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Journals reads instances and appends to their journals; *sdk.Client is one.
type Journals interface {
	Engine
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Record appends the current status of an ended payment to its journal, if that has changed. The change happened in other instances,
// and exporters learn of it from this entry. Nothing is decided from it. Record also pins a payment that is not final, so that the engine
// keeps it, and unpins it once it is.
func Record(ctx context.Context, engine Journals, instance int64) error {
	for {
		view, err := engine.LookupInstance(ctx, instance)
		if err != nil {
			return err
		}
		p := observer.Of(view)
		if p.Length == 0 || !p.Ended {
			return nil
		}
		now, err := Status(ctx, engine, p.Terms.Owner(), p.Terms.TransactionID, view)
		if err != nil {
			return err
		}
		entry := sdk.Append{Instance: instance, Sequence: p.Length + 1}
		switch final := now.State.Final(); {
		case !final && !p.Pinned:
			entry.Name = observer.EntryPin
		case final && p.Pinned:
			entry.Name, entry.Variables = observer.EntryUnpin, now.Status
		case now.State != p.Recorded:
			entry.Name = observer.EntryStatus
			entry.Variables = observer.LateStatus{Terms: p.Terms, State: now.State, Code: now.Code, Reason: now.Reason, Charge: now.Charge}
		default:
			return nil
		}
		_, _, err = engine.AppendJournal(ctx, entry)
		if err != nil && !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
	}
}
