package mojaloop

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

// PUT /parties does not say which request it responds to, and one identifier may have an account at several DFSPs. So a lookup that
// relies on the oracle may get the response to one that names a DFSP: on another node, late, or as a duplicate. Named lookups are
// therefore recorded in the engine, and a response that may be theirs counts only if the oracle confirms its DFSP.

const (
	apiNamedLookups  = "mojaloop.parties.named"
	apiHolderQueries = "mojaloop.parties.holders"

	// namedLookupTTL is the least time for which a named lookup is remembered.
	namedLookupTTL = 10 * time.Minute
	maxClockSkew   = time.Minute
	// holderBackoff is the wait for an oracle that has not responded at once.
	holderBackoff = 2 * time.Second
)

// partyDigest keeps a party's identifier out of idempotency keys, which the audit stream has.
func partyDigest(p *Participant, party contract.Party) string {
	mac := hmac.New(sha256.New, p.Secret)
	mac.Write([]byte(apiNamedLookups + " " + partyKey(party)))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// namedLookupKey changes every hour, because the engine keeps a key for much longer than a response takes.
func namedLookupKey(p *Participant, party contract.Party, at time.Time) sdk.OnceKey {
	key := fmt.Sprintf("%s %s %d", partyDigest(p, party), strings.ToLower(party.FSP), at.Truncate(time.Hour).Unix())
	return sdk.OnceKey{Tenant: p.Tenant, API: apiNamedLookups, Key: key}
}

// recordNamedLookup must succeed before the lookup is sent. It does nothing for a party without a DFSP.
func recordNamedLookup(ctx context.Context, p *Participant, engine Keys, party contract.Party, instance int64) error {
	if party.FSP == "" {
		return nil
	}
	return recordLookup(p, party, func(key sdk.OnceKey) error { return bindIfFree(ctx, engine, key, instance) })
}

// RecordLookup must succeed before a flow's GET /parties is sent, so that [Participant.ConfirmHolder] knows of it. The record is an
// instance of its own, because the engine forgets a called instance when it ends.
func (p *Participant) RecordLookup(ctx context.Context, engine Creator, party contract.Party) error {
	if party.FSP == "" && !p.HasOwnFlows {
		return nil
	}
	return recordLookup(p, party, func(key sdk.OnceKey) error {
		_, _, err := engine.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: flows.PaymentRecord})
		if errors.Is(err, sdk.ErrKeyReused) || errors.Is(err, sdk.ErrNotSupported) {
			return nil
		}
		return err
	})
}

func recordLookup(p *Participant, party contract.Party, record func(sdk.OnceKey) error) error {
	if party.FSP != "" {
		p.mixedLookups.Store(true)
	}
	now := p.Now()
	keys := []sdk.OnceKey{namedLookupKey(p, party, now.Add(-maxClockSkew)), namedLookupKey(p, party, now.Add(namedLookupTTL))}
	for _, key := range slices.Compact(keys) {
		if err := record(key); err != nil {
			return err
		}
	}
	return nil
}

// ConfirmHolder returns the DFSP that holds a party. found has the DFSP that has just responded to a lookup that named none. If that
// response may be another lookup's, the oracle is queried, once for each instance. The result has no outcome until it has responded.
func (p *Participant) ConfirmHolder(ctx context.Context, engine Creator, found contract.Party, instance int64) (
	contract.SchemeAnswer, error,
) {
	return confirmHolder(ctx, p, engine, found, p.Now(), instance)
}

// confirmHolder returns the DFSP to which the oracle points. found has the DFSP that has responded, at a time, to a lookup that named
// none. The result has no outcome while the oracle has not responded.
func confirmHolder(ctx context.Context, p *Participant, engine Creator, found contract.Party, at time.Time, instance int64) (
	holder contract.SchemeAnswer, err error,
) {
	_, err = engine.Lookup(ctx, namedLookupKey(p, found, at))
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return contract.SchemeAnswer{Outcome: contract.Done, FSP: found.FSP}, nil
	}
	if err != nil {
		return holder, err
	}
	found.FSP = ""
	return queryHolder(ctx, engine, sdk.Once{
		OnceKey:  sdk.OnceKey{Tenant: p.Tenant, API: apiHolderQueries, Key: strconv.FormatInt(instance, 10) + " " + partyDigest(p, found)},
		BodyHash: []byte{1}, ProcessID: flows.MojaloopHolder,
		Variables: map[string]any{contract.VarTenant: p.Tenant, contract.VarPayee: found},
	})
}

// queryHolder sends GET /participants by a flow, because any node may receive the response. It waits briefly for the flow's end.
func queryHolder(ctx context.Context, engine Creator, query sdk.Once) (none contract.SchemeAnswer, _ error) {
	if _, _, err := engine.CreateOnce(ctx, query); err != nil {
		return none, err
	}
	for range (retry.Backoff{Min: 20 * time.Millisecond, StopAt: partyLinger / 2}).Polls(ctx) {
		view, err := engine.Lookup(ctx, query.OnceKey)
		if err != nil {
			return none, err
		}
		if view.Ended {
			return holderIn(view.Variables), nil
		}
	}
	return none, ctx.Err()
}

func holderIn(variables []byte) contract.SchemeAnswer {
	var v struct {
		Holder contract.SchemeAnswer `json:"registration"`
	}
	_ = json.Unmarshal(variables, &v) // a result that cannot be read confirms nothing
	if v.Holder.Outcome == contract.Done && v.Holder.FSP != "" {
		return v.Holder
	}
	return contract.SchemeAnswer{
		Outcome: contract.Rejected, Code: cmp.Or(v.Holder.Code, contract.CodePartyNotFound), Reason: reasonUnconfirmed,
	}
}

const reasonUnconfirmed = "the scheme's oracle has not confirmed the DFSP that responded to the lookup"

// stopsAtWrongDFSP checks the DFSP that a flow has got from a lookup. The flow cannot repeat that lookup. If no flow has recently
// looked the party up without naming a DFSP, this one has chosen the DFSP itself.
func stopsAtWrongDFSP(ctx context.Context, t task, engine Creator, party contract.Party, fsp string) (sdk.Outcome[answer], bool) {
	if party.FSP != "" {
		return nil, false
	}
	isBuiltIn := t.job.ProcessID == flows.MojaloopRequestToPay || t.job.ProcessID == flows.MojaloopTransfer
	if !isBuiltIn {
		_, err := engine.Lookup(ctx, namedLookupKey(t.Participant, party, t.Now()))
		if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
			return nil, false
		}
		if err != nil {
			return sdk.NotSent[answer](err), true
		}
	}
	party.FSP = fsp
	holder, err := t.ConfirmHolder(ctx, engine, party, t.job.ProcessInstanceKey)
	switch {
	case err != nil:
		return sdk.NotSent[answer](err), true
	case holder.Outcome == "":
		return sdk.NotSent[answer](&sdk.Busy{After: holderBackoff, Cause: errors.New(reasonUnconfirmed)}), true
	}
	why := contract.Result{
		Outcome: contract.Rejected, Code: cmp.Or(holder.Code, contract.CodeOther), Source: contract.SourceScheme, Reason: reasonUnconfirmed,
	}
	return sdk.Done(answer{Result: contract.SchemeResult{Result: why}}), !strings.EqualFold(holder.FSP, fsp)
}
