package batch

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// A tenant has a register of its batches for each UTC day. A batch appends a claim before it reads the others, so of two concurrent
// batches at least one finds the other. The order of their claims decides which one is the duplicate.
const (
	entryClaim = "batch"
	// uploadTimeout bounds the time from a claim to the start of its batch. A repeated upload keeps its position for that long.
	uploadTimeout = time.Minute
	// claimTTL is when a claim without a batch is known to be that of an interrupted upload.
	claimTTL = 3 * uploadTimeout
)

// claim announces that a batch is being uploaded, or that it was approved.
type claim struct {
	Batch    string `json:"batchId"`
	File     string `json:"file"`
	Payments int    `json:"payments"`
	Approved bool   `json:"approved,omitempty"`

	Retry *contract.BatchRetry `json:"retry,omitempty"`

	day      int64
	sequence int32
	at       time.Time
}

// recentBatch is another batch, as its claims compare with one's own. The flags matter only until it has started.
type recentBatch struct {
	claim
	uploadedBefore, approvedBefore bool
	// mayBeUploading is true if an earlier claim has not expired.
	mayBeUploading bool
}

// recentBatches are in the order of their first claims.
type recentBatches []*recentBatch

// with adds batches that may have no claim on these days: older ones, and those of an earlier release. An id may be empty.
func (r recentBatches) with(ids ...string) recentBatches {
	for _, id := range ids {
		if id != "" && !slices.ContainsFunc(r, func(b *recentBatch) bool { return b.Batch == id }) {
			r = append(r, &recentBatch{claim: claim{Batch: id}, uploadedBefore: true})
		}
	}
	return r
}

// daysOf returns the days on which other batches may pay the same rows as an order that is approved today. The first is today.
func daysOf(order contract.BatchOrder, today int64) []int64 {
	days := []int64{today, dayOf(order.TakenAt)}
	if order.ExecuteAt != 0 {
		days = append(days, dayOf(order.ExecuteAt))
	}
	if order.Retry != nil {
		for day := dayOf(order.Retry.Since); day < today; day++ {
			days = append(days, day)
		}
	}
	return days
}

// announceOrder appends a claim on the file, on the day of the upload, and on the day for which the batch is scheduled.
func announceOrder(ctx context.Context, engine Engine, tenant string, own claim, order contract.BatchOrder) (recentBatches, error) {
	if err := claimsOfFile(engine, tenant, order).Append(ctx, sdk.Append{Name: entryClaim, Variables: own}); err != nil {
		return nil, err
	}
	taken := dayOf(order.TakenAt)
	if due := dayOf(order.ExecuteAt); due > taken {
		if _, err := announce(ctx, engine, tenant, own, due); err != nil {
			return nil, err
		}
	}
	return announce(ctx, engine, tenant, own, daysOf(order, taken)...)
}

func dayOf(millis int64) int64 { return millis / (24 * time.Hour).Milliseconds() }

func claimsOf(engine register.Engine, tenant string, day int64) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: apiClaims, Key: strconv.FormatInt(day, 10)}}
}

// claimsOfFile has the uploads of one file. It expires with the idempotency retention, which counts from the first of them.
func claimsOfFile(engine register.Engine, tenant string, order contract.BatchOrder) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: apiClaims, Key: order.AsSubmitted().File}}
}

// uploadsOf returns the ids of the other batches with the file of an order, on any day.
func uploadsOf(ctx context.Context, engine register.Engine, tenant string, order contract.BatchOrder) (ids []string, err error) {
	claims, err := claimsIn(ctx, claimsOfFile(engine, tenant, order), 0)
	for _, c := range claims {
		if c.Batch != order.ID {
			ids = append(ids, c.Batch)
		}
	}
	return ids, err
}

// announce appends a claim on the first of some days. It returns the other batches of those days and of the adjacent ones.
func announce(ctx context.Context, engine Engine, tenant string, own claim, days ...int64) (recentBatches, error) {
	err := claimsOf(engine, tenant, days[0]).Append(ctx, sdk.Append{Name: entryClaim, Variables: own})
	if err != nil {
		return nil, err
	}
	claims, err := readClaims(ctx, engine, tenant, days)
	if err != nil {
		return nil, err
	}
	own.day = days[0]
	return compareClaims(own, claims), nil
}

func readClaims(ctx context.Context, engine register.Engine, tenant string, around []int64) (claims []claim, err error) {
	var days []int64
	for _, day := range around {
		days = append(days, day-1, day, day+1) // the next day may have begun meanwhile
	}
	slices.Sort(days)
	for _, day := range slices.Compact(days) {
		ofDay, err := claimsIn(ctx, claimsOf(engine, tenant, day), day)
		if err != nil {
			return nil, err
		}
		claims = append(claims, ofDay...)
	}
	return claims, nil
}

func claimsIn(ctx context.Context, r register.Register, day int64) (claims []claim, err error) {
	entries, err := r.Read(ctx)
	for _, e := range entries {
		if e.Name != entryClaim {
			continue
		}
		c := claim{day: day, sequence: e.Sequence, at: e.At}
		if err := json.Unmarshal(e.Variables, &c); err != nil {
			return nil, err
		}
		claims = append(claims, c)
	}
	return claims, err
}

// compareClaims groups the claims of other batches. Two registers have no common order, so a claim of another day counts as earlier.
func compareClaims(own claim, claims []claim) (others recentBatches) {
	var now time.Time
	for _, c := range slices.Backward(claims) {
		sameRequest := c.Batch == own.Batch && c.File == own.File && c.Approved == own.Approved
		if !sameRequest || c.day != own.day {
			continue
		}
		if now.IsZero() {
			now = c.at
		}
		if own.Approved || now.Sub(c.at) < uploadTimeout {
			own.sequence = c.sequence
		}
	}
	byID := map[string]*recentBatch{}
	for _, c := range claims {
		if c.Batch == own.Batch {
			continue
		}
		b := byID[c.Batch]
		if b == nil {
			b = &recentBatch{}
			byID[c.Batch], others = b, append(others, b)
		}
		b.claim = c
		switch {
		case c.day == own.day && c.sequence > own.sequence:
		case c.Approved:
			b.approvedBefore = true
		default:
			b.uploadedBefore, b.mayBeUploading = true, now.Sub(c.at) < claimTTL
		}
	}
	return others
}
