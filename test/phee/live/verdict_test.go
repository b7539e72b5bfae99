//go:build slow

package live

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func (p *payee) shown() string { return p.Ask(http.MethodGet, "/api/v1/transfers/"+p.id, "").Body }

func (p *payee) expectNoException() {
	p.t.Helper()
	time.Sleep(2 * time.Minute) // longer than a callback is buffered
	var queue struct{ Items []any }
	if p.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(p.t, &queue); len(queue.Items) > 0 {
		p.t.Errorf("the exception queue has %v", queue.Items)
	}
}

// The published flow credits before it fulfils, so the credit counts only if the switch commits the transfer.
func TestAFulfilmentWithoutAResponseIsQueried(t *testing.T) {
	for _, c := range []struct{ name, path, response, state, money string }{
		{"committed", "", "", "COMMITTED", "Ann 10.00"},
		{"aborted", "", `{"transferState":"ABORTED"}`, "ABORTED", "Ann 0.00"},
		{"expired", "/error", `{"errorInformation":{"errorCode":"3303","errorDescription":"expired"}}`, "ABORTED", "Ann 0.00"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			p, id := newPayee(t), uuid.NewString()
			response := p.prepare(id, p.quote(ann), time.Now().Add(time.Minute), "COMMITTED")
			time.Sleep(2 * time.Minute)
			if _, queried := p.queries.Load("/transfers/" + id); !queried || strings.Contains(p.shown(), `"state":"COMMITTED"`) {
				t.Fatalf("queried: %t; the payment is %s", queried, p.shown())
			}
			if c.response != "" {
				response = c.response
			}
			p.say(http.MethodPut, "switch", "transfers", "/"+id+c.path, response)
			testkit.Contains(t, `"state":"`+c.state+`"`, p.shown)
			p.owns(c.money)
			p.expectNoException()
		})
	}
}

func TestARejectedFulfilmentIsResentUnchanged(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p, id := newPayee(t), uuid.NewString()
		terms := p.quote(ann)
		p.rejects.Store(true)
		first := p.prepare(id, terms, time.Now().Add(time.Minute), "COMMITTED")
		p.callbacks.Delete("/transfers/" + id)
		if again := p.hears("/transfers/"+id, "COMMITTED"); again != first {
			t.Errorf("sent %s, then %s", first, again)
		}
		time.Sleep(30 * time.Second)
		if shown := p.Ask(http.MethodGet, "/api/v1/incidents", "").Body; !strings.Contains(shown, "keeps rejecting the fulfilment") {
			t.Errorf("no incident names the rejection: %s", shown)
		}
		p.say(http.MethodPut, "switch", "transfers", "/"+id+"/error", `{"errorInformation":{"errorCode":"3303","errorDescription":"expired"}}`)
		p.owns("Ann 0.00")
	})
}

func TestTheSwitchsConfirmationOpensNoException(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPayee(t)
		p.transfer(p.quote(ann), time.Minute, "COMMITTED")
		testkit.Contains(t, `"state":"COMMITTED"`, p.shown)
		p.expectNoException()
	})
}

func TestAFlowThatStartsWithTheQuoteHasAJournal(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPayee(t)
		p.quote(ann)
		view, err := p.client.LookupInstance(t.Context(), p.instance)
		if terms := observer.Of(view).Terms; err != nil || len(view.Journal) == 0 || terms.Amount.Value != "10" || terms.Payee.ID != ann {
			t.Fatalf("%d entries with the terms %+v (%v)", len(view.Journal), terms, err)
		}
		time.Sleep(2 * time.Minute) // no transfer comes
		testkit.Contains(t, `"state":"ABORTED"`, p.shown)
	})
}
