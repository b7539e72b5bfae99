package refund

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/payment"
)

// The names of the entries. The first three have a [payment.Refund], and the last one about a refund counts.
const (
	// entryClaimed is an accepted refund that has no amount yet. Only earlier releases have written it.
	entryClaimed = "refund claimed"
	// entryReserved is a refund that has passed its check.
	entryReserved = payment.EntryDrawReserved
	// entryFreed is a refund that was found to be ABORTED.
	entryFreed = payment.EntryDrawFreed
	// entrySeeded means that a reopened journal has all refunds from before.
	entrySeeded = "refunds seeded"
)

// Book is a payment with its refunds, as they were last read. It is not safe for concurrent use.
type Book struct {
	Original *payment.Payment

	service *Service
	// starters are by the id of a draw that is being reserved.
	starters map[string]*sdk.OnceKey
	// variables are those of the payment's flow, until the payment leaves the engine.
	variables []byte
	// key, instance and length are those of the journal. instance is 0 while an expired payment has none.
	key      sdk.OnceKey
	instance int64
	length   int32
	// expired is true if the payment has left the engine, so that the journal is a reopened one.
	expired bool
	seeded  bool
	// madeAt is when the payment was made; zero if that may have been before its journal was opened.
	madeAt time.Time
	// endedAt is when its flow ended; zero while that runs.
	endedAt time.Time
	// unreadable is the error of an entry that cannot be decoded. Nothing is reserved then.
	unreadable error
	refunds    []reservation // oldest first
	// related has the journals from which the lineage was last read, by the payment's id.
	related map[string]*Book
}

// reservation is stored as an entry of the payment's journal.
type reservation struct {
	payment.Refund
	// Starter is as in [WithStarter].
	Starter *sdk.OnceKey `json:"starter,omitempty"`

	freed bool
	at    time.Time
}

func (b *Book) read(view sdk.InstanceView) {
	b.instance, b.length, b.refunds = view.Key, int32(len(view.Journal)), nil
	b.madeAt, b.endedAt = madeAt(view), view.EndedAt
	index := map[string]int{}
	for _, e := range view.Journal {
		if e.Kind != record.JournalClient {
			continue
		}
		b.seeded = b.seeded || e.Name == entrySeeded
		if e.Name != entryClaimed && e.Name != entryReserved && e.Name != entryFreed {
			continue
		}
		r := reservation{freed: e.Name == entryFreed, at: e.At}
		if err := json.Unmarshal(e.Variables, &r); err != nil {
			b.unreadable = fmt.Errorf("entry %d of the payment's journal: %w", e.Sequence, err)
			continue
		}
		if i, known := index[r.TransactionID]; known {
			b.refunds[i] = r
			continue
		}
		index[r.TransactionID] = len(b.refunds)
		b.refunds = append(b.refunds, r)
	}
}

// update runs a decision on a journal that has all refunds of the payment.
func (b *Book) update(ctx context.Context, decide func() error) error {
	return b.retry(ctx, func() error {
		if err := b.open(ctx); err != nil {
			return err
		}
		return decide()
	})
}

// retry runs a decision, and again whenever another client has appended first.
func (b *Book) retry(ctx context.Context, decide func() error) error {
	for {
		if b.unreadable != nil {
			return b.unreadable
		}
		err := decide()
		if !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
		view, err := b.service.engine.Lookup(ctx, b.key)
		if err != nil {
			return err
		}
		b.read(view)
		if current, found := b.service.OfInstance(view); found { // Its place may have contradicted it meanwhile.
			b.Original = current.Original
		}
	}
}

// append returns sdk.ErrJournalMoved if the journal has grown since it was read.
func (b *Book) append(ctx context.Context, name string, variables any) error {
	return b.appendEntry(ctx, sdk.Append{Name: name, Variables: variables, Sequence: b.length + 1})
}

func (b *Book) appendEntry(ctx context.Context, entry sdk.Append) error {
	entry.Instance = b.instance
	_, _, err := b.service.engine.AppendJournal(ctx, entry)
	if err == nil {
		b.length++
	}
	return err
}

// put appends an entry about a refund.
func (b *Book) put(ctx context.Context, name string, r payment.Refund) error {
	if b.expired { // the journal must outlive its last reservation by the retention, as that of a payment does
		if err := b.append(ctx, record.JournalUnpin, struct{}{}); err != nil {
			return err
		}
	}
	entry := reservation{Refund: r, Starter: b.starters[r.TransactionID], freed: name == entryFreed, at: b.service.now()}
	if err := b.append(ctx, name, entry); err != nil {
		return err
	}
	if known := b.find(r.TransactionID); known != nil {
		*known = entry
	} else {
		b.refunds = append(b.refunds, entry)
	}
	return nil
}

func (b *Book) find(id string) *reservation {
	i := slices.IndexFunc(b.refunds, func(r reservation) bool { return r.TransactionID == id })
	if i < 0 {
		return nil
	}
	return &b.refunds[i]
}

func (b *Book) tenant() string { return b.Original.Leg(payment.PayeeLeg).Tenant }
