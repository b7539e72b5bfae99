package mojaloop

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
	"github.com/payhub/payhub/internal/platform/providertext"
	rejected "github.com/payhub/payhub/internal/platform/rejection"
)

// invalidMemo names the memo that has why the first callback of a resource was rejected. It decides nothing.
func invalidMemo(resource fspiop.Resource) string { return "invalid " + string(resource) }

// reasonOfSilence returns the reason of a missing response, unless one has come and was rejected.
func reasonOfSilence(memos memoReader, resource fspiop.Resource, silence string) string {
	var cause string
	if _, came := memos.Get(invalidMemo(resource), &cause); came {
		return invalidResponse(resource, cause)
	}
	return silence
}

func invalidResponse(resource fspiop.Resource, cause string) string {
	return providertext.Append("payhub rejected the response to /"+string(resource), cause)
}

// noteRejection records a rejected request for staff. If that was an invalid callback, its payment learns the cause.
func noteRejection(s *Server, r *http.Request, problem *fspiop.Error) {
	note := rejected.Note(r.Context())
	note.FromRail(s.Tenant, railID)
	note.Code, note.Cause = problem.Code, problem.Description
	path, unknown := fspiop.SplitPath(fspiop.ResourceURI(r.URL.EscapedPath()))
	if unknown != nil {
		return
	}
	note.Route = fmt.Sprintf("%.7s /%s", r.Method, path.Resource)
	isCallback := r.Method == http.MethodPut || r.Method == http.MethodPatch
	ids := path.Unescaped()
	if !isCallback || len(ids) == 0 || s.legs == nil || problem.Status() >= http.StatusInternalServerError {
		return
	}
	if len(ids) == 1 {
		note.Subject = s.legs.storeRejection(r, path.Resource, ids[0], problem.Description)
		return
	}
	s.legs.rail.parties.reject(strings.Join(ids, "/"), problem.Description)
	if path.Resource == fspiop.Parties {
		note.Subject = rejected.PartySubject(ids[0], ids[1])
	}
}

// storeRejection gives the cause to the payment of a quote or a transfer, and returns that payment's id; "" if there is none.
func (s *railServer) storeRejection(r *http.Request, resource fspiop.Resource, id, cause string) (paymentID string) {
	keys := []sdk.OnceKey{s.key(apiTransfer, quoteIDOf(id, 0)), s.key(contract.APISchemeQuotesSent, id)}
	if resource == fspiop.Transfers {
		keys = []sdk.OnceKey{s.key(apiTransfer, id), s.key(contract.APISchemeTransfers, id), s.key(contract.APISchemeQuotesSent, id)}
	}
	p, err := s.rail.payments.Find(r.Context(), keys...)
	if p != nil {
		paymentID = p.ID
		if _, isKnown := p.Memos.Get(invalidMemo(resource), nil); !isKnown && p.Final == "" && !p.Full {
			err = s.rail.payments.Store(r.Context(), p.Key, railview.Memo{Name: invalidMemo(resource), Value: cause})
		}
	}
	if err != nil {
		s.Log.Warn("a payment did not get the cause of a rejected callback", "resource", resource, "error", err)
	}
	return paymentID
}

// reject gives the cause of a rejected response to the lookups that wait for one. They keep waiting, because a valid one may follow.
func (w *partyWaiters) reject(key, cause string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, o := range w.waiting[key] {
		o.invalid.Store(&cause)
	}
}
