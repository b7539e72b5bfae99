package batch

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// fingerprint identifies who pays whom how much in a batch. It is a sum of hashes, so the order of rows does not matter.
// Neither do ids and notes, which change when a file is exported a second time.
type fingerprint [4]uint64

func (f *fingerprint) add(row contract.BatchRow) {
	amount, _ := money.Parse(row.Amount.Value, row.Amount.Currency) // 1.5 and 1.50 are the same; rows are validated before
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{
		row.Payer.Type, strings.TrimPrefix(row.Payer.ID, "+"), row.Payee.Type, strings.TrimPrefix(row.Payee.ID, "+"), row.PayeeTenant, amount.String(),
	}))
	for i := range f {
		f[i] += binary.BigEndian.Uint64(sum[8*i:])
	}
}

// binder is the part of [sdk.Client] that duplicate detection needs beyond Engine.
type binder interface {
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
}

// findDuplicate returns the id of another batch with the same fingerprint from the same or the previous day (UTC), or "".
// The first batch of a day claims the fingerprint before it starts, so one of two simultaneous uploads finds the other.
func findDuplicate(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, rows *Rows) (string, error) {
	b, ok := engine.(binder)
	if !ok {
		return "", nil
	}
	key := func(day int64) sdk.OnceKey {
		return sdk.OnceKey{Tenant: tenant, API: apiFingerprint, Key: fmt.Sprintf("%x/%d", rows.fingerprint, day)}
	}
	first, err := engine.Lookup(ctx, partKey(tenant, order, 0))
	if err != nil {
		return "", err
	}
	today := order.TakenAt / (24 * time.Hour).Milliseconds()
	if err := b.Bind(ctx, key(today), first.Key); errors.Is(err, sdk.ErrNotSupported) {
		return "", nil
	} else if err != nil && !errors.Is(err, sdk.ErrKeyReused) {
		return "", err
	}
	for _, day := range []int64{today, today - 1} {
		var part firstPart
		if _, err := read(ctx, engine, key(day), &part); err != nil {
			return "", err
		}
		if part.BatchID != "" && part.BatchID != order.ID {
			return part.BatchID, nil
		}
	}
	return "", nil
}

// firstPart is what the first part of a batch holds: its rows, and the batch that a fingerprint leads to.
type firstPart struct {
	Rows    json.RawMessage `json:"rows"`
	BatchID string          `json:"rowsOfBatch"`
}

// heldBatch is a batch that waits for a decision. It is stored like rows are, in an instance that ends at once.
type heldBatch struct {
	Start start  `json:"heldBatch"`
	Hash  []byte `json:"hash"`
}

// Decision is an operator's decision on a held batch.
type Decision struct {
	Approved bool   `json:"approved"`
	By       string `json:"by"`
}

// Decide records the decision on a held batch, and starts the batch if it is approved. The first decision is final: the
// opposite one fails with sdk.ErrKeyReused. It returns sdk.ErrNotFound if the batch was never held. It may be repeated.
func Decide(ctx context.Context, engine Engine, tenant, id string, decision Decision) error {
	var held heldBatch
	if found, err := read(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiHeld, Key: id}, &held); err != nil {
		return err
	} else if !found {
		return sdk.ErrNotFound
	}
	_, err := createOnce(ctx, engine, sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: tenant, API: apiDecision, Key: id}, BodyHash: strconv.AppendBool(nil, decision.Approved),
		ProcessID: flows.BatchPart, Variables: map[string]any{"decisionOnBatch": id, "approved": decision.Approved, "by": decision.By},
	})
	if err == nil && decision.Approved {
		_, err = begin(ctx, engine, held.Start, held.Hash)
	}
	return err
}

// findHeld summarises a batch that was held and has not started; sdk.ErrNotFound if there is none.
func findHeld(ctx context.Context, engine Engine, tenant, id string) (Summary, error) {
	var held heldBatch
	if found, err := read(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiHeld, Key: id}, &held); err != nil {
		return Summary{}, err
	} else if !found {
		return Summary{}, sdk.ErrNotFound
	}
	var decision Decision
	decided, err := read(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiDecision, Key: id}, &decision)
	if err != nil {
		return Summary{}, err
	}
	status := Held // also if the approval was interrupted before the start: the operator saw an error and repeats it
	if decided && !decision.Approved {
		status = Cancelled
	}
	return held.Start.summarize(nil, status)
}

// read decodes the variables of the instance with a key, and reports whether there is one.
func read(ctx context.Context, engine Engine, key sdk.OnceKey, into any) (found bool, err error) {
	view, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, json.Unmarshal(view.Variables, into)
}
