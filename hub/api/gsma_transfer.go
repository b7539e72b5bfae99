package api

import (
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

// gsmaTransfer serves POST /channel/gsma/transfer: the caller's customer (debitParty) pays somebody (creditParty).
func (a *API) gsmaTransfer(r *http.Request) reply {
	in, p := a.take(r, apiGSMATransfer)
	if p != nil {
		return refuse(p)
	}
	_, request := parseGSMA(in.body, &in.mistakes)
	named := one(r, &in.mistakes, headerPayee)
	if p := in.mistakes.problem(); p != nil {
		return refuse(p)
	}
	return a.beginGSMA(r, in, gsmaWork{
		api: apiGSMATransfer, purpose: tenant.PurposeGSMATransfer, named: named, request: request,
		answer: func(id string) any { return Created{id} },
	})
}

// gsmaWork is what the GSMA endpoints differ in.
type gsmaWork struct {
	api, purpose string
	named        string // the payee's institution, by header
	request      TransferRequest
	pairs        []string // of flowFor
	more         []string // headers that change what is done
	answer       func(id string) any
}

// beginGSMA starts a GSMA transaction.
func (a *API) beginGSMA(r *http.Request, in posted, w gsmaWork) reply {
	first := repeat{api: w.api, named: w.named, headers: w.more, answer: w.answer(in.id)}
	return first.or(r.Context(), a.engine, in, routeGSMA(a, r, in, w))
}

func routeGSMA(a *API, r *http.Request, in posted, w gsmaWork) reply {
	if flow, onRail := w.railFlow(in.caller); onRail {
		return routeGSMAOnRail(a, r, in, w, flow)
	}
	flow, noFlow := flowFor(in.caller, w.purpose, w.pairs...)
	payee, p := a.institutions(w.request, in.caller, w.named)
	switch {
	case strings.HasPrefix(flow, flows.GSMATransfer): // the wallet is at the provider, and no tenant is paid
		payee = tenant.Tenant{}
	case p != nil:
		return refuse(p.at(headerPayee))
	case noFlow != nil:
		return refuse(noFlow)
	}
	id := in.id
	s, err := a.gsmaStarting(in, id, w.request, payee.ID)
	if err != nil {
		return refuse(internal("the request cannot be passed to its flow; nothing was started"))
	}
	return a.begin(r.Context(), in, work{
		api: w.api, flow: flow, id: id, hash: in.hash(payee.ID, w.more...), variables: s, answer: w.answer(id), with: payee.ID,
		terms: new(s.terms()), legacy: &intake.Legacy{},
	})
}
