//go:build integration || slow

package shipped

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/flows/contract"
	pheeams "github.com/payhub/payhub/internal/phee/ams"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/wire"
)

// asked is how the flow is told that nobody can say: it asks itself, with ams.status.
const asked = `"outcome":"unknown"`

// accountSystems are the jobs of payhub's own flows.
func accountSystems() (all []connector) {
	const sum = `"amount":{"amount":"10.50","currency":"USD"}`
	for _, job := range []struct{ jobType, request string }{
		{contract.JobHold, `"key":"t{work}:hold","account":"a",` + sum},
		{contract.JobBook, `"key":"t{work}:book","holdKey":"t{work}:hold",` + sum},
		{contract.JobCredit, `"key":"t{work}:credit","account":"a",` + sum},
		{contract.JobRelease, `"key":"t{work}:release","holdKey":"t{work}:hold"`},
		{contract.JobReverse, `"key":"t{work}:reverse","originalKey":"t{work}:credit","reason":"aborted"`},
	} {
		all = append(all, connector{subject: sdktest.Subject{
			JobType: job.jobType, Variables: `{"request":{"tenant":"green",` + job.request + `}}`, Unknown: asked,
			Start: start(job.jobType, func(s sdktest.Setup) []sdk.Handler { return jobs.Handlers(bankOf(s)) }),
		}})
	}
	return all
}

// accountSystemsOfPaymentHub are the same for flows of Payment Hub EE.
func accountSystemsOfPaymentHub() (all []connector) {
	for _, job := range []struct {
		more    string
		handler func(jobs.Systems) sdk.Handler
		also    string
	}{
		{"", pheeams.BlockFunds, ""},
		{`,"transferState":"COMMITTED"`, pheeams.BookFunds, ""},
		{`,"transferFailed":true`, func(s jobs.Systems) sdk.Handler { return pheeams.ReleaseBlock(s, nil) }, ""},
		{"", func(s jobs.Systems) sdk.Handler { return pheeams.PayeeCommitTransfer("green", s) }, "`payee-deposit-transfer-…`, `transfer-settlement`"},
	} {
		jobType := job.handler(nil).Type()
		all = append(all, connector{sdktest.Subject{
			JobType:   jobType,
			Variables: `{"transactionId":"t{work}","tenantId":"green","externalAccountId":"a","accountNumber":"a","amount":"10.50","currency":"USD"` + job.more + `}`,
			Start:     start(jobType, func(s sdktest.Setup) []sdk.Handler { return []sdk.Handler{job.handler(bankOf(s))} }),
			Except:    map[string]string{"malformed variables": "Payment Hub EE's flows catch no BPMN errors, so failures are reported in variables"},
		}, job.also})
	}
	return all
}

// bank is an account system that speaks the protocol of the kit's own target.
type bank struct {
	ams.System // what is not below is not asked
	url        string
	timeout    time.Duration
}

func (bank) Capabilities() ams.Capabilities { return ams.Capabilities{} }

func bankOf(s sdktest.Setup) jobs.Systems {
	return func(string) (ams.System, bool) { return bank{url: s.Target.URL(), timeout: s.CallTimeout}, true }
}

func (b bank) LookupParty(context.Context, ams.PartyID) ams.Outcome[ams.Party] {
	return ams.Done(ams.Party{Account: "a", Currency: "USD", Standing: ams.StandingOpen})
}

func (b bank) Hold(ctx context.Context, r ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return b.send(ctx, r.Reference)
}

func (b bank) Book(ctx context.Context, r ams.BookRequest) ams.Outcome[ams.Receipt] {
	return b.send(ctx, r.Reference)
}

func (b bank) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return b.send(ctx, r.Reference)
}

func (b bank) Release(ctx context.Context, r ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	return b.send(ctx, r.Reference)
}

func (b bank) Reverse(ctx context.Context, r ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return b.send(ctx, r.Reference)
}

func (b bank) send(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Receipt] {
	status, key, err := b.call(ctx, http.MethodPost, "/payments", string(reference))
	switch {
	case wire.IsNotSent(err):
		return ams.NotSent[ams.Receipt](err)
	case err != nil:
		return ams.Unknown[ams.Receipt](err)
	case status != http.StatusOK:
		return ams.Unknown[ams.Receipt](fmt.Errorf("answered %d", status))
	}
	return ams.Done(ams.Receipt{Reference: ams.Reference(key)}) // whose receipt it is, the connector has to see
}

// Status knows an operation by the end of its reference.
func (b bank) Status(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Status] {
	status, _, err := b.call(ctx, http.MethodGet, "/payments/"+string(reference), "")
	switch {
	case err != nil:
		return ams.Unknown[ams.Status](err)
	case status == http.StatusNotFound:
		return ams.Done(ams.Status{Reference: reference, State: ams.StateNone})
	}
	_, operation, _ := strings.Cut(string(reference), ":")
	states := map[string]ams.State{"hold": ams.StateHeld, "release": ams.StateReleased, "reverse": ams.StateReversed}
	state, other := states[operation]
	if !other {
		state = ams.StateBooked
	}
	return ams.Done(ams.Status{Reference: reference, State: state, Operation: ams.Operation(operation)})
}

func (b bank) call(ctx context.Context, method, path, key string) (status int, about string, err error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()
	reply, err := wire.Call(ctx, http.DefaultClient, wire.Request{Method: method, URL: b.url + path, Header: http.Header{"Idempotency-Key": {key}}})
	if err != nil || reply.Status != http.StatusOK {
		return reply.Status, "", err
	}
	var said struct{ Key string }
	err = json.Unmarshal(reply.Body, &said)
	return reply.Status, said.Key, err
}
