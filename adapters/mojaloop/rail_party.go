package mojaloop

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
)

const (
	memoParty = "party"
	// memoPartyRequests counts the requests that have had no response. memoPartyResponse is a response that came after its call.
	memoPartyRequests = "party requests"
	memoPartyResponse = "party response"
	// memoHolder is the oracle's DFSP, if another one has responded first. The lookup is then repeated under that name.
	memoHolder = "party holder"

	maxPartyRequests    = 3
	defaultPartyTimeout = 10 * time.Second
	// partyLinger is how long a call waits for the response itself. It holds one of the rail's slots, which all DFSPs share.
	partyLinger = time.Second
)

// foundParty is the payee as the scheme knows it.
type foundParty struct {
	FSP  string `json:"fspId"`
	Name string `json:"name,omitempty"`
}

// earlyMemos keep the lookup of a payment that is not due apart, so that the payee is looked up again on the due date.
type earlyMemos struct{ rail.Memos }

const earlyPrefix = "early "

// Get implements rail.Memos.
func (m earlyMemos) Get(name string, into any) (time.Time, bool) {
	return m.Memos.Get(earlyPrefix+name, into)
}

// Put implements rail.Memos. It counts no requests, because days without a response would fill the journal. The executor backs off.
func (m earlyMemos) Put(name string, value any) {
	if name != memoPartyRequests {
		m.Memos.Put(earlyPrefix+name, value)
	}
}

// findParty looks up the payee once for each payment, and once more before a scheduled one is due. wait goes with Pending.
func (r *Rail) findParty(ctx context.Context, op rail.Operation) (party foundParty, wait time.Duration, result rail.Result) {
	if early := *op.Payment; early.Stage == rail.StageScreening && early.Now.Before(early.AcceptedAt) {
		early.Memos, op.Payment = earlyMemos{early.Memos}, &early
	}
	if _, known := op.Payment.Memos.Get(memoParty, &party); known {
		return party, 0, rail.Result{State: rail.Done}
	}
	response, wait, result := confirmedResponse(ctx, r, op)
	switch {
	case result.State != rail.Done:
		return party, wait, result
	case response.Outcome == contract.Rejected:
		return party, 0, rejectedWith(response.SchemeCode)
	case response.FSP == "":
		return party, 0, rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the payee has no institution"}
	case op.Party.FSP != "" && !strings.EqualFold(op.Party.FSP, response.FSP):
		return party, 0, rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the payee is not at the named DFSP"}
	}
	party = foundParty{FSP: response.FSP, Name: response.Name}
	op.Payment.Memos.Put(memoParty, party)
	return party, 0, result
}

// confirmedResponse is partyResponse, without a response that was meant for another payment's named lookup.
func confirmedResponse(ctx context.Context, r *Rail, op rail.Operation) (contract.SchemeAnswer, time.Duration, rail.Result) {
	p := op.Payment
	if _, repeats := p.Memos.Get(memoHolder, &op.Party.FSP); repeats {
		return partyResponse(ctx, r, op, memoPartyResponse+" of the holder")
	}
	response, wait, result := partyResponse(ctx, r, op, memoPartyResponse)
	if result.State != rail.Done || op.Party.FSP != "" {
		return response, wait, result
	}
	receivedAt, stored := p.Memos.Get(memoPartyResponse, nil)
	mayBeMixed := r.mixedLookups.Load() || r.Now().Sub(r.startedAt) < namedLookupTTL
	if !stored && !mayBeMixed {
		return response, 0, result
	}
	found := op.Party
	found.FSP = cmp.Or(response.FSP, response.Source)
	holder, err := confirmHolder(ctx, r.Participant, r.engine, found, cmp.Or(receivedAt, r.Now()), p.Journal)
	switch {
	case err != nil:
		return response, 0, rail.Result{Scope: rail.ScopeOperation, Reason: reasonUnconfirmed}
	case holder.Outcome == "":
		if !stored {
			p.Memos.Put(memoPartyResponse, response)
		}
		return response, holderBackoff, rail.Result{State: rail.Pending}
	case holder.Outcome == contract.Rejected:
		return response, 0, rail.Result{State: rail.Rejected, Code: holder.Code, Reason: holder.Reason}
	case strings.EqualFold(holder.FSP, found.FSP):
		return response, 0, result
	}
	p.Memos.Put(memoHolder, holder.FSP)
	p.Memos.Put(memoPartyRequests, 0)
	return response, time.Millisecond, rail.Result{State: rail.Pending}
}

// partyResponse returns the scheme's response with Done, and requests it if that is due. A late response is stored under memo.
func partyResponse(ctx context.Context, r *Rail, op rail.Operation, memo string) (contract.SchemeAnswer, time.Duration, rail.Result) {
	var response contract.SchemeAnswer
	p, timeout := op.Payment, orDefault(r.Times.Party, defaultPartyTimeout)
	if _, stored := p.Memos.Get(memo, &response); stored {
		return response, 0, rail.Result{State: rail.Done}
	}
	requests := 0
	sentAt, _ := p.Memos.Get(memoPartyRequests, &requests)
	if age := p.Now.Sub(sentAt); requests > 0 && age < timeout {
		return response, timeout - age, rail.Result{State: rail.Pending}
	}
	if requests >= maxPartyRequests { // the payment's deadline decides whether there are more
		p.Memos.Put(memoPartyRequests, 0)
		silence := noResponseAbout("the payee")
		silence.Reason = reasonOfSilence(p.Memos, fspiop.Parties, silence.Reason)
		return response, 0, silence
	}
	if err := recordNamedLookup(ctx, r.Participant, r.engine, op.Party, p.Journal); err != nil {
		return response, 0, rail.Result{Scope: rail.ScopeOperation, Reason: "the lookup of the payee cannot be recorded"}
	}
	m := message{
		method: http.MethodGet, resource: fspiop.Parties, path: partyPath(op.Party), version: r.Version,
		destination: lookupDestination(ctx, r.Participant, op.Party.FSP),
	}
	open, result := startLookup(ctx, r, lookup{message: m, key: partyKey(op.Party), timeout: timeout}, p.Now)
	if open == nil {
		return response, 0, result
	}
	response, responded := open.await(ctx, min(partyLinger, timeout))
	if responded {
		open.close()
		return response, 0, rail.Result{State: rail.Done}
	}
	if _, isEarly := p.Memos.(earlyMemos); isEarly {
		memo = earlyPrefix + memo
	}
	r.background.Go(func() { storeLateResponse(r, open, p.Journal, memo) })
	if result.State == rail.Pending { // an outage must not use up the requests
		p.Memos.Put(memoPartyRequests, requests+1)
	}
	return response, max(timeout-partyLinger, 0), result
}

// storeLateResponse gives a payment the response that its call has not waited for. If that fails, the lookup is sent again.
func storeLateResponse(r *Rail, open *openLookup, journal int64, memo string) {
	response, responded := open.await(r.life, open.timeout-partyLinger)
	open.close()
	late := railview.Memo{Name: memo, Value: response}
	if !responded {
		cause := open.invalid.Load()
		if cause == nil {
			return
		}
		late = railview.Memo{Name: invalidMemo(fspiop.Parties), Value: *cause}
	}
	if err := r.payments.Store(r.life, journal, late); err != nil {
		r.Log.Warn("the response to a party lookup cannot be stored", "error", err)
	}
}

// lookupDestination leaves out a DFSP that has no key, and so is no participant. Mojaloop's lookup service deletes a party from its
// oracle if the destination is unknown, so a payer's typing error would make the payee unreachable for the whole scheme.
func lookupDestination(ctx context.Context, p *Participant, fsp string) string {
	if fsp == "" || fsp == p.FSPID || p.VerifyKeys == nil {
		return fsp
	}
	if p.RefreshKeys != nil && len(p.VerifyKeys.Keys(fsp)) == 0 {
		_ = p.RefreshKeys(ctx) // after a failure the known keys decide
	}
	if len(p.VerifyKeys.Keys(fsp)) == 0 {
		return ""
	}
	return fsp
}

func partyKey(party contract.Party) string {
	if party.SubID != "" {
		return party.Type + "/" + party.ID + "/" + party.SubID
	}
	return party.Type + "/" + party.ID
}
