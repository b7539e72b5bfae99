package amstest

import (
	"context"
	"io"
	"net/http"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
)

// errorResponse is an error that the kit sends in place of the system's response.
type errorResponse struct {
	status int
	body   string
	reads  bool // reads get it too, as from a proxy that has lost its route
}

// unrecognisedErrors look like rejections and say nothing about the money. The first has a code in each place where the known
// systems put one.
var unrecognisedErrors = func() (all []errorResponse) {
	const coded = `{"code":"kit.unlisted","errorCode":"kit.unlisted","userMessageGlobalisationCode":"kit.unlisted","error_detail":{"code":"kit.unlisted"}}`
	for _, status := range []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound} {
		for _, body := range []string{coded, `{"error":"` + http.StatusText(status) + `"}`, `<html></html>`} {
			all = append(all, errorResponse{status, body, false}, errorResponse{status, body, true})
		}
	}
	return all
}()

func (e errorResponse) to(r *http.Request) (*http.Response, error) {
	return &http.Response{
		Status: http.StatusText(e.status), StatusCode: e.status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: r,
		Header: http.Header{}, Body: io.NopCloser(strings.NewReader(e.body)),
	}, closeBody(r)
}

// ruleUnrecognisedError repeats each operation while its first copy has been executed or is still on its way, and responds to the
// repeat with errors that no adapter can know. None of them may become a rejection.
func ruleUnrecognisedError(c *Case) {
	subject, networked := c.subject.(Networked)
	if !networked {
		c.Skipf("the system under test cannot be sent an HTTP error")
	}
	p := &payment{Case: c, network: subject.Network()}
	c.account("alice", 1000)
	c.account("bob", 500)
	for _, fault := range []Fault{FaultCutAfter, FaultLate} {
		id := "lost"
		if fault == FaultLate {
			id = "late"
		}
		p.repeatIntoErrors(fault, holdOf(id), p.holds(id, "alice", 100))
		p.repeatIntoErrors(fault, creditOf(id), p.credits(id, "bob", 100))
		p.repeatIntoErrors(fault, bookOf(id), p.books(id, 100))
	}
	c.balance("alice", 800, 0)
	c.balance("bob", 700, 0)
}

func (p *payment) repeatIntoErrors(first Fault, reference ams.Reference, send func(context.Context) ams.Outcome[ams.Receipt]) {
	p.Helper()
	p.network.arm(first, nil)
	send(p.ctx)
	for _, response := range unrecognisedErrors {
		p.network.response.Store(&response)
		outcome := send(p.ctx)
		p.network.response.Store(nil)
		if outcome.Kind() == ams.KindRejected {
			p.Fatalf("%s was %s, its repeat got %d %s, and the outcome is %s", reference, first, response.status, response.body, outcome)
		}
	}
	p.network.arrive()
	p.must(p.resolve(reference, send))
}

// ruleRejectedRepeat makes a credit whose response is lost, and freezes the account before the repeat.
func ruleRejectedRepeat(c *Case) {
	p := &payment{Case: c}
	p.connect()
	c.account("bob", 500)
	p.network.arm(FaultCutAfter, nil)
	c.credit("t", "bob", 100)
	c.standing("bob", ams.StandingFrozen)
	p.must(p.resolve(creditOf("t"), p.credits("t", "bob", 100)))
	c.balance("bob", 600, 0)
}
