package batch

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// fingerprint identifies who pays whom how much in a batch. It is a sum of hashes, so the order of rows does not matter.
// Neither do ids and notes, which change when a file is exported a second time.
type fingerprint [4]uint64

func (f *fingerprint) add(row contract.BatchRow) {
	amount := AmountOf(row) // 1.5 and 1.50 are the same
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{
		row.Payer.Type, strings.TrimPrefix(row.Payer.ID, "+"), row.Payee.Type, strings.TrimPrefix(row.Payee.ID, "+"),
		row.PayeeTenant, amount.String(),
	}))
	for i := range f {
		f[i] += binary.BigEndian.Uint64(sum[8*i:])
	}
}

// findSameFile returns the id of another batch with the same fingerprint from the same or the previous day (UTC), or "".
// It also finds a batch without a claim, such as one that an earlier release has stored.
func findSameFile(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, rows *Rows) (string, error) {
	key := func(day int64) sdk.OnceKey {
		return sdk.OnceKey{Tenant: tenant, API: apiFingerprint, Key: fmt.Sprintf("%x/%d", rows.fingerprint, day)}
	}
	first, err := engine.Lookup(ctx, partKey(tenant, order, 0))
	if err != nil {
		return "", err
	}
	today := dayOf(order.TakenAt)
	if err := engine.Bind(ctx, key(today), first.Key); err != nil && !errors.Is(err, sdk.ErrKeyReused) {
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
