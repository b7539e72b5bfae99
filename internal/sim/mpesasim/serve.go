package mpesasim

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/sim/darajasim"
)

// ServeHTTP serves the API.
func (p *Provider) ServeHTTP(w http.ResponseWriter, r *http.Request) { p.daraja.ServeHTTP(w, r) }

// prompt implements darajasim.Customer.
func (p *Provider) prompt(r *http.Request, t *darajasim.Transaction, callbackURL string) (status int) {
	fault, delay := p.next(r)
	switch fault {
	case Broken:
		return http.StatusInternalServerError
	case Busy:
		return http.StatusTooManyRequests
	}
	t.ID = p.nextID()
	t.Receipt = "R" + t.ID
	made := &push{t, callbackURL, fault}
	p.pushes = append(p.pushes, made)
	switch fault {
	case Pending, Expired:
		if delay > 0 {
			p.settleAfter(made, delay)
		}
	case Late, Lost:
		p.answer(made)
	case Double:
		p.answer(made)
		p.callBack(made, 2)
	default:
		p.settle(made)
	}
	if fault == AnswerLost {
		return darajasim.NoResponse
	}
	return http.StatusOK
}

// callBack reports the result of a push, with up to five attempts each time. The caller holds the lock.
func (p *Provider) callBack(s *push, times int) {
	reported := *s.Transaction
	switch s.fault {
	case Contradicts:
		reported.Code = "0"
	case Wrong:
		reported.ID = "ws_CO_of-another"
	}
	p.pending.Go(func() {
		for range times {
			for range 5 {
				if _, delivered := p.daraja.Post(s.callback, reported.PromptCallback(reported.Shillings)); delivered {
					break
				}
				select {
				case <-p.closed:
					return
				case <-time.After(20 * time.Millisecond):
				}
			}
		}
	})
}
