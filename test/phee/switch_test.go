//go:build slow

package phee_test

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/scheme"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
)

// The requests that a script can name.
const (
	getParties    = "GET /parties"
	putParties    = "PUT /parties"
	postQuotes    = "POST /quotes"
	putQuotes     = "PUT /quotes"
	postTransfers = "POST /transfers"
	putTransfers  = "PUT /transfers"
	getTransfers  = "GET /transfers"
)

// testSwitch is the simulated switch, behind a front that injects faults into the participants' requests.
type testSwitch struct {
	*simhub.Hub
	handler http.Handler
	// ahead is added to the switch's clock. That clock otherwise stands still, so that nothing expires on a slow machine.
	ahead atomic.Int64

	mu      sync.Mutex
	scripts map[string][]requestFault
	draw    func() requestFault // for requests without a script
	seen    map[string]int
}

// requestFault serves one request in place of the switch.
type requestFault func(s *testSwitch, w http.ResponseWriter, r *http.Request)

func delivered(s *testSwitch, w http.ResponseWriter, r *http.Request) { s.handler.ServeHTTP(w, r) }

func lost(_ *testSwitch, w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) }

func unreachable(*testSwitch, http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func responseLost(s *testSwitch, _ http.ResponseWriter, r *http.Request) {
	delivered(s, httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func twice(s *testSwitch, w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // The switch rejects a body that is cut off.
	for _, to := range []http.ResponseWriter{httptest.NewRecorder(), w} {
		r.Body = io.NopCloser(bytes.NewReader(body))
		delivered(s, to, r)
	}
}

// rejectedAtOnce has the switch reject a request in its response.
func rejectedAtOnce(s *testSwitch, w http.ResponseWriter, r *http.Request) {
	r.Header.Del(fspiop.HeaderSource)
	delivered(s, w, r)
}

// rejectedByCallback has the switch accept a request, and then find that its destination is unknown or its payer lacks liquidity.
func rejectedByCallback(s *testSwitch, w http.ResponseWriter, r *http.Request) {
	if requestName(r) == postTransfers {
		s.SetNetDebitCap(green, money.Amount{Currency: "USD"})
		defer s.SetNetDebitCap(green, money.Amount{Minor: 1 << 40, Currency: "USD"})
	} else {
		r.Header.Set(fspiop.HeaderDestination, "nobank")
	}
	delivered(s, w, r)
}

func requestName(r *http.Request) string { return r.Method + " /" + strings.Split(r.URL.Path, "/")[1] }

func (s *testSwitch) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name, fault := requestName(r), requestFault(delivered)
	s.mu.Lock()
	if due := s.scripts[name]; len(due) > 0 {
		fault, s.scripts[name] = due[0], due[1:]
	} else if s.draw != nil {
		fault = s.draw()
	}
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.seen[name]++
	}()
	fault(s, w, r)
}

// script sets the faults of the next requests of a name.
func (s *testSwitch) script(name string, faults ...requestFault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scripts[name] = append(s.scripts[name], faults...)
}

// state is that of a transfer, or "" if the switch has none.
func (s *testSwitch) state(id string) string {
	transfer, _ := s.Transfer(id)
	return transfer.State
}

// expire lets every transfer expire.
func (s *testSwitch) expire(ctx context.Context) {
	s.ahead.Add(int64(time.Hour))
	s.Step(ctx)
}

// outcome stands in for the hub's query before a release, which waits in real time for the callback or the transfer's expiry.
func (s *testSwitch) outcome(_ context.Context, _, id string) contract.Result {
	result := contract.Result{Outcome: contract.None, Source: contract.SourceScheme}
	switch state := s.state(id); {
	case state == fspiop.StateCommitted:
		result.Outcome = contract.Done
	case state == fspiop.StateAborted, s.ahead.Load() > 0:
		result.Outcome, result.Code = contract.Rejected, contract.CodeOther
	}
	return result
}

// inject adds faults of the switch's own. One without a count or a share hits once.
func (s *stage) inject(faults ...simhub.Fault) {
	for _, f := range faults {
		if f.Count == 0 && f.Share == 0 {
			f.Count = 1
		}
		if _, err := s.scheme.Faults().Add(f); err != nil {
			s.t.Fatal(err)
		}
	}
}

// called waits until the switch has served n requests of a name, and fails if there were more.
func (s *stage) called(name string, n int) {
	s.t.Helper()
	count := func() int {
		s.scheme.mu.Lock()
		defer s.scheme.mu.Unlock()
		return s.scheme.seen[name]
	}
	testkit.Eventually(s.t, name, func() bool { return count() >= n })
	if got := count(); got > n {
		s.t.Errorf("the switch has seen %s %d times, want %d", name, got, n)
	}
}

// startSwitch runs a switch that both institutions are participants of.
func (s *stage) startSwitch(in *mojaloop.Inbound) mojaloop.Scheme {
	began := time.Now()
	now := func() time.Time { return began }
	s.scheme = &testSwitch{scripts: map[string][]requestFault{}, seen: map[string]int{}}
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{}}
	hub, err := simhub.New(simhub.Options{
		Seed: 1, Unsigned: true, Client: client, Now: func() time.Time { return began.Add(time.Duration(s.scheme.ahead.Load())) },
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.scheme.Hub, s.scheme.handler = hub, hub.Handler()
	switchServer := httptest.NewServer(s.scheme)
	s.t.Cleanup(switchServer.Close)
	all := adapter.Participants{}
	for tenant, phone := range map[string]string{green: payerPhone, blue: payeePhone} {
		participant, err := adapter.NewParticipant(adapter.Options{
			Tenant: tenant, Hub: switchServer.URL, Secret: bytes.Repeat([]byte(tenant[:1]), 32), Now: now,
			Flows: adapter.Flows{Party: "-", Quote: "-", Transfer: "-"}, Fallback: dfsp.Fallback{},
		})
		if err != nil {
			s.t.Fatal(err)
		}
		engine, box := scheme.NewEngine(s.client, in, participant), scheme.NewInbox(inbox{s.client}, s.client, now)
		server := httptest.NewServer(adapter.NewServer(participant, engine, box))
		s.t.Cleanup(func() {
			server.Close()
			participant.Close()
		})
		if err := hub.Register(simhub.Participant{FSPID: tenant, URL: server.URL}); err != nil {
			s.t.Fatal(err)
		}
		hub.RegisterParty("MSISDN", phone, "", tenant)
		all[tenant] = participant
	}
	var running sync.WaitGroup
	running.Go(func() { hub.Run(s.t.Context()) })
	s.t.Cleanup(running.Wait)
	return scheme.New(all, s.client, now)
}
