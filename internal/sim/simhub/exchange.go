package simhub

import (
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract/money"
)

// exchange is an exchange of currencies as the hub knows it: RECEIVED, RESERVED by its provider, then COMMITTED or ABORTED together with
// the transfer that it is for.
type exchange struct {
	id, transfer          string
	payer, provider       string
	state                 string
	source                money.Amount
	condition, fulfilment string
	hash                  string
}

func (x *exchange) final() bool {
	return x.state == fspiop.StateCommitted || x.state == fspiop.StateAborted
}

// services answers who exchanges currencies.
func (h *Hub) services(now time.Time, in incoming) *fspiop.Error {
	if in.Method != http.MethodGet {
		return h.passOn(now, in, "")
	}
	wanted := append(in.path.Unescaped(), "", "")
	providers := []string{}
	for id, p := range h.peers {
		if slices.ContainsFunc(p.options.Rates, func(r PeerRate) bool {
			return len(in.path.Rest) == 1 || r.Source == wanted[1] && r.Target == wanted[2]
		}) {
			providers = append(providers, id)
		}
	}
	slices.Sort(providers)
	h.send(now, in.from(), h.own(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), fspiop.ServicesFXPPut{Providers: providers}))
	return nil
}

// fxTransfer does with a message about an exchange what the switch has to do.
func (h *Hub) fxTransfer(now time.Time, in incoming) *fspiop.Error {
	switch in.Method {
	case http.MethodPost:
		return h.prepareExchange(now, in)
	case http.MethodPut:
		return h.concludeExchange(now, in)
	}
	x := h.exchanges[in.id()]
	if x == nil || in.from() != x.payer && in.from() != x.provider {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransferNotFound, ""))
		return nil
	}
	h.tellExchange(now, x, in.from())
	return nil
}

// prepareExchange reserves what the payer gives, and passes the exchange on to its provider.
func (h *Hub) prepareExchange(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeFXTransfersPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	if body.InitiatingFSP != in.from() {
		return fspiop.NewError(fspiop.CodeValidation, "initiatingFsp is not the fspiop-source")
	}
	uri, hash := "/fxTransfers/"+body.CommitRequestID, hashOf(in.Body)
	if old := h.exchanges[body.CommitRequestID]; old != nil {
		switch {
		case old.hash != hash:
			h.refuse(now, in, uri, fspiop.NewError(fspiop.CodeModifiedRequest, "another exchange has this commitRequestId"))
		case old.state != fspiop.StateReceived:
			h.tellExchange(now, old, old.payer)
		}
		return nil
	}
	source, err := money.Parse(body.SourceAmount.Amount, body.SourceAmount.Currency)
	if err != nil {
		return fspiop.NewError(fspiop.CodeValidation, "sourceAmount: "+err.Error())
	}
	expiration, _ := fspiop.ParseDateTime(body.Expiration)
	_, known := h.book.participant(body.CounterPartyFSP)
	switch {
	case !known:
		problem = fspiop.NewError(fspiop.CodePayeeFSPNotFound, "")
	case !expiration.After(now):
		problem = fspiop.NewError(fspiop.CodeTransferExpired, "")
	case !h.positions.affords(in.from(), source), h.positions.reserve(in.from(), source) != nil:
		problem = fspiop.NewError(fspiop.CodePayerLimit, "")
	}
	if problem != nil {
		h.refuse(now, in, uri, problem)
		return nil
	}
	x := &exchange{
		id: body.CommitRequestID, transfer: body.DeterminingTransferID, payer: body.InitiatingFSP, provider: body.CounterPartyFSP,
		state: fspiop.StateReceived, source: source, condition: body.Condition, hash: hash,
	}
	h.exchanges[x.id] = x
	h.at(expiration.Add(h.options.Grace), func(now time.Time) {
		if t := h.transfers[x.transfer]; t == nil || t.final() { // else the transfer's end is the exchange's
			h.endExchange(now, x, fspiop.StateAborted)
		}
		if x.state == fspiop.StateAborted { // Mojaloop's switch reports the expiry even if the transfer has failed long before
			h.refuse(now, in, uri, fspiop.NewError(fspiop.CodeTransferExpired, ""))
		}
	})
	h.send(now, x.provider, in.Message)
	return nil
}

// concludeExchange takes the provider's answer.
func (h *Hub) concludeExchange(now time.Time, in incoming) *fspiop.Error {
	x := h.exchanges[in.id()]
	if x == nil || in.from() != x.provider {
		return fspiop.NewError(fspiop.CodeValidation, "the header fspiop-source is not that of the exchange's counterPartyFsp")
	}
	if x.state != fspiop.StateReceived {
		return nil
	}
	if in.path.IsError {
		h.endExchange(now, x, fspiop.StateAborted)
		h.send(now, x.payer, in.Message)
		return nil
	}
	body, problem := fspiop.DecodeFXTransfersPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	if err := ilp.VerifyFulfilment(x.condition, body.Fulfilment); err != nil || body.ConversionState != fspiop.StateReserved {
		return fspiop.NewError(fspiop.CodeValidation, "the response to an exchange must have RESERVED and the fulfilment of its condition")
	}
	x.state, x.fulfilment = fspiop.StateReserved, body.Fulfilment
	h.send(now, x.payer, in.Message)
	return nil
}

// endExchange commits an exchange or gives it up, and tells its provider.
func (h *Hub) endExchange(now time.Time, x *exchange, state string) {
	if x.final() {
		return
	}
	end := h.positions.release
	if state == fspiop.StateCommitted {
		end = func(payer string, amount money.Amount) error { return h.positions.commit(payer, x.provider, amount) }
	}
	if err := end(x.payer, x.source); err != nil { // it was reserved, and fulfil has looked whether the books hold it
		panic("simhub: what was reserved for an exchange cannot be moved: " + err.Error())
	}
	x.state = state
	h.send(now, x.provider, h.own(now, http.MethodPatch, "/fxTransfers/"+x.id, fspiop.V2_0, x.provider,
		fspiop.FXTransfersPut{ConversionState: state, CompletedTimestamp: fspiop.FormatDateTime(now)}))
}

func (h *Hub) tellExchange(now time.Time, x *exchange, to string) {
	h.send(now, to, h.own(now, http.MethodPut, "/fxTransfers/"+x.id, fspiop.V2_0, to, fspiop.FXTransfersPut{ConversionState: x.state, Fulfilment: x.fulfilment}))
}

// exchangeFor finds the exchange that a transfer needs; nil when it needs none.
func (h *Hub) exchangeFor(transferID string) *exchange {
	for _, x := range h.exchanges {
		if x.transfer == transferID {
			return x
		}
	}
	return nil
}

// ExchangeState is the state of the exchange that a transfer needs; "" when there is none.
func (h *Hub) ExchangeState(transferID string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if x := h.exchangeFor(transferID); x != nil {
		return x.state
	}
	return ""
}
