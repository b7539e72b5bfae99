//go:build slow

package phee_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit"
)

// The published GSMA flows: D of the table, and its variants.
var flowsOfD = []struct {
	name, file, process string
	quotes              bool // it asks for a local quote
	polls               bool // it asks for the state when no answer comes; else it sends again
}{
	{"gsma-p2p", "gsma-p2p.bpmn " + green, "gsma_p2p_base", true, false},
	{"gsma-p2p-wo-local-quote", "gsma-p2p-wo-local-quote.bpmn " + green, "gsma_base_transaction-" + green, false, true},
	{"gsma_base_transaction", "gsma_base_transaction-DFSPID.bpmn " + green, "gsma_base_transaction-" + green, false, true},
}

// Elements of the GSMA flows.
const (
	waitsForStatus   = "Activity_15fdjou"
	waitsForProvider = "Activity_1gw7o1y"
	asksForState     = "Activity_0w8czjf"

	endGSMACompleted = "Event_1sh6bqo"
	endServiceError  = "Event_0yilwue"
	endTimeout       = "Event_1ih6ls7"
	endFineract      = "Event_1ullala"
)

// mobile is a stage with a provider that has the payee's wallet.
type mobile struct {
	*stage
	provider *gsmasim.Provider
	client   *gsma.Client
	options  []gsmasim.Option
	mute     atomic.Bool // the next question about a request fails
}

func (m *mobile) prepare(s *stage, p *phee.Parts) {
	m.stage, m.provider = s, gsmasim.New(m.options...)
	m.provider.Open(payeePhone, money.Amount{Currency: "USD"})
	callbacks := httptest.NewUnstartedServer(nil)
	callbacks.Start()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/responses/") && m.mute.Swap(false) {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		m.provider.ServeHTTP(w, r)
	}))
	client, err := gsma.New(gsma.Config{BaseURL: api.URL, CallbackURL: callbacks.URL + "/gsma", Tenant: green, HTTP: api.Client()})
	if err != nil {
		s.t.Fatal(err)
	}
	m.client = client
	p.Providers = func(tenant string) (pheegsma.Provider, bool) { return client, tenant == green }
	callbacks.Config.Handler = gsma.Callbacks("/gsma", p.GSMA().Take)
	s.t.Cleanup(func() {
		m.provider.Close()
		api.Close()
		callbacks.Close()
	})
}

// wallets is what ledger and provider say.
func (m *mobile) wallets() string {
	b, ok := m.books[green].Balance(context.Background(), "green-1").Value()
	if !ok {
		m.t.Fatal("greenbank has no balance")
	}
	return fmt.Sprintf("green %s (held %s), wallet %s", b.Ledger.Decimal(), b.Held.Decimal(), m.provider.Balance(payeePhone).Decimal())
}

const (
	mobileUntouched = "green 1000.00 (held 0.00), wallet 0.00"
	mobilePaid      = "green 989.50 (held 0.00), wallet 10.50"
	mobileHeld      = "green 1000.00 (held 10.50), wallet 0.00"
	mobileCredited  = "green 1000.00 (held 10.50), wallet 10.50"
)

// mobileRow is one way a mobile payment can go, whatever the flow.
type mobileRow struct {
	name    string
	prepare func(*mobile)
	start   map[string]any
	then    func(*mobile, *payment)
	end     string
	state   contract.State
	money   string
	sent    int // how often POST /transactions came in at most
}

func provider(faults ...gsmasim.Fault) func(*mobile) {
	return func(m *mobile) { m.provider.Script(faults...) }
}

func minutes(element string, n int) func(*mobile, *payment) {
	return func(_ *mobile, p *payment) { waits(element, n)(p) }
}

var rowsOfD = []mobileRow{
	{name: "the payment goes through by callback", end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1},
	{name: "the provider answers at once", prepare: provider(gsmasim.Sync), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1},
	{name: "the callback comes twice", prepare: provider(gsmasim.CallbackTwice), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1},
	{name: "the answer to the transfer is lost", prepare: provider(gsmasim.AnswerLost), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1},
	{name: "the provider breaks once and did nothing", prepare: provider(gsmasim.Broken), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 2},
	{name: "the provider is busy", prepare: provider(gsmasim.Busy), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 2},
	{name: "the callback never comes: the provider is asked", prepare: provider(gsmasim.NoCallback), then: minutes(waitsForProvider, 1), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1},
	{name: "the provider declines", prepare: provider(gsmasim.Declined), end: endServiceError, state: contract.Aborted, money: mobileUntouched, sent: 1},
	{
		name: "the provider declines, and cannot be asked for a moment", end: endServiceError, state: contract.Aborted, money: mobileUntouched, sent: 1,
		prepare: func(m *mobile) {
			m.provider.Script(gsmasim.Declined)
			m.mute.Store(true)
		},
	},
	{name: "accepted is not done: it fails later", prepare: provider(gsmasim.FailsLater), end: endServiceError, state: contract.Aborted, money: mobileUntouched, sent: 1},
	{name: "the callback says completed and the provider failed", prepare: provider(gsmasim.Contradicts), end: endServiceError, state: contract.Aborted, money: mobileUntouched, sent: 1},
	{
		name: "pending for a while: nothing is booked before it is over", prepare: provider(gsmasim.Pending), end: endGSMACompleted, state: contract.Committed, money: mobilePaid, sent: 1,
		then: func(m *mobile, p *payment) {
			waits(waitsForProvider, 1)(p)
			p.at(waitsForProvider, 2)
			if got := m.wallets(); got != mobileHeld || p.state().State != contract.Reserved {
				p.t.Errorf("while the transfer is pending: %s, %+v", got, p.state())
			}
			m.provider.Settle()
		},
	},
	{
		// The flow ends here with the hold in place. What became of the transfer is not known, and so it is not released.
		name: "pending for good: it ends in doubt, and was sent once", prepare: provider(gsmasim.Pending), then: minutes(waitsForProvider, 3),
		end: endTimeout, state: contract.InDoubt, money: mobileHeld, sent: 1,
	},
	{
		name: "the provider has no such account", end: endServiceError, state: contract.Aborted, money: mobileUntouched,
		start: channelRequest("10.50", "USD", "27000000000"),
	},
	{
		name: "the payee's account takes nothing", end: endServiceError, state: contract.Aborted, money: mobileUntouched,
		prepare: func(m *mobile) { m.provider.SetStatus(payeePhone, "unavailable") },
	},
	{
		name: "the payer has too little", end: endServiceError, state: contract.Aborted, money: mobileUntouched, start: channelRequest("5000.00", "USD", payeePhone),
	},
	{
		name: "the booking does not succeed: in doubt", prepare: func(m *mobile) { broken(green+" book")(m.stage, nil) },
		end: endFineract, state: contract.InDoubt, money: mobileCredited, sent: 1,
	},
	{
		name: "the release does not succeed: in doubt", prepare: func(m *mobile) {
			m.provider.Script(gsmasim.Declined)
			broken(green+" release")(m.stage, nil)
		},
		end: endFineract, state: contract.InDoubt, money: mobileHeld, sent: 1,
	},
}

// Every row of the table of flow D, and every end event, on each of the published GSMA flows.
func TestDGSMATransfer(t *testing.T) {
	for _, f := range flowsOfD {
		rows := rowsOfD
		if f.quotes {
			rows = append(slices.Clone(rows), mobileRow{
				name: "the payer's account is frozen: no quote", end: endServiceError, state: contract.Aborted, money: mobileUntouched,
				prepare: func(m *mobile) { m.stand(green, "green-1", ams.StandingFrozen) },
			})
		}
		for _, r := range rows {
			t.Run(f.name+"/"+r.name, func(t *testing.T) {
				t.Parallel()
				m := &mobile{}
				s := newStage(t, m.prepare, f.file)
				if r.prepare != nil {
					r.prepare(m)
				}
				p := s.pay(f.process, r.start)
				if r.then != nil {
					r.then(m, p)
				}
				p.at(r.end, 1)
				testkit.Eventually(t, "the end of the instance", func() bool { return p.view().Ended })
				if got := p.state(); got.State != r.state {
					t.Errorf("the payment is %+v, want %s; its way: %v\n%s", got, r.state, p.way(), p.view().Variables)
				}
				if got := m.wallets(); got != r.money {
					t.Errorf("%s, want %s", got, r.money)
				}
				sent := 0
				for _, c := range m.provider.Calls() {
					if c == "POST transactions" {
						sent++
					}
				}
				if sent > r.sent {
					t.Errorf("the transfer was sent %d times, want %d at most", sent, r.sent)
				}
			})
		}
	}
}

// unconfirmed is an inbox that takes the first transferResponse and does not get to say so.
type unconfirmed struct {
	shape.Inbox
	struck atomic.Bool
}

func (u *unconfirmed) Receive(ctx context.Context, in contract.Inbound) (contract.Receipt, error) {
	receipt, err := u.Inbox.Receive(ctx, in)
	if err == nil && in.Name == pheegsma.MessageTransferResponse && !u.struck.Swap(true) {
		err = errors.New("the connection broke before the answer")
	}
	return receipt, err
}

// A provider keeps no trace of what it declines at once, and may take the same transfer when its job is done again. The flow has been told
// the refusal by then, and gives the payer's money back.
func TestADeclinedTransferIsNotRepeated(t *testing.T) {
	t.Parallel()
	m := &mobile{}
	s := newStage(t, func(s *stage, p *phee.Parts) {
		p.Inbox = &unconfirmed{Inbox: p.Inbox}
		m.prepare(s, p)
	}, flowsOfD[2].file)
	m.provider.Script(gsmasim.Declined, gsmasim.Sync)
	m.ends(s.pay(flowsOfD[2].process, nil), contract.Aborted, mobileUntouched)
}

// ends waits for the end of a payment, and asserts its state and where the money is.
func (m *mobile) ends(p *payment, state contract.State, money string) {
	m.t.Helper()
	testkit.Eventually(m.t, "the end of the instance", func() bool { return p.view().Ended })
	if is, got := p.state().State, m.wallets(); is != state || got != money {
		m.t.Errorf("%s with %s, want %s with %s", is, got, state, money)
	}
}

// delayed is a provider that gets the first transfer only when the test says so: its sender has long given up by then.
type delayed struct {
	pheegsma.Provider
	first atomic.Pointer[gsma.TransferRequest]
}

func (d *delayed) Transfer(ctx context.Context, r gsma.TransferRequest) (gsma.Answer, error) {
	if d.first.CompareAndSwap(nil, &r) {
		return gsma.Answer{Result: contract.Result{Outcome: contract.Unknown, Reason: "no answer in time"}}, nil
	}
	return d.Provider.Transfer(ctx, r)
}

// A transfer that is held up, in a worker or on its way, is overtaken by its repeat. That this one is declined says nothing of the first.
func TestARefusalOfARepeatDoesNotReleaseTheHold(t *testing.T) {
	t.Parallel()
	m, slow := &mobile{}, &delayed{}
	s := newStage(t, func(s *stage, p *phee.Parts) {
		m.prepare(s, p)
		slow.Provider = m.client
		p.Providers = func(tenant string) (pheegsma.Provider, bool) { return slow, tenant == green }
	}, flowsOfD[2].file)
	m.provider.Script(gsmasim.Declined)
	p := s.pay(flowsOfD[2].process, nil)
	waits(waitsForProvider, 1)(p)
	testkit.Eventually(t, "the flow waits again, or ends", func() bool { return p.view().Ended || slices.Contains(p.way(), asksForState) })
	if _, err := slow.Provider.Transfer(t.Context(), *slow.first.Load()); err != nil {
		t.Fatal(err)
	}
	m.ends(p, contract.Committed, mobilePaid)
}

// Random payments through a GSMA flow, with faults of the provider and of the account system: the state of each agrees with what the
// ledger and the provider say by themselves, and the wallet has got what was paid, each payment once.
func TestRandomMobilePaymentsAreToldTruly(t *testing.T) {
	const payments = 40
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := &mobile{options: []gsmasim.Option{gsmasim.Seeded(seed, map[gsmasim.Fault]int{
				gsmasim.Sync: 80, gsmasim.Broken: 80, gsmasim.AnswerLost: 80, gsmasim.NoCallback: 80, gsmasim.CallbackTwice: 80,
				gsmasim.Declined: 80, gsmasim.FailsLater: 80, gsmasim.Contradicts: 80, gsmasim.Pending: 80, gsmasim.Busy: 40,
			})}}
			s := newStage(t, m.prepare, flowsOfD[2].file)
			s.disturb(seed)
			all := make([]*payment, payments)
			for i := range all {
				all[i] = s.pay(flowsOfD[2].process, nil)
			}
			s.settle(all, rand.New(rand.NewPCG(seed, 1)))
			m.provider.Settle()
			var cents int64
			for _, p := range all {
				state := p.state().State
				booked, held := p.mobileTruth()
				paid := m.client.Became(t.Context(), pheegsma.CorrelationID(p.id), "").Outcome == contract.Done
				if paid {
					cents += 1050
				}
				truthful := map[contract.State]bool{
					contract.Committed: booked && paid, contract.Aborted: !booked && !held && !paid, contract.InDoubt: held || booked == paid,
				}
				if !truthful[state] {
					t.Errorf("%s is %s, and booked %t, held %t, paid %t; its way: %v\n%s", p.id, state, booked, held, paid, p.way(), p.view().Variables)
				}
			}
			if wallet := m.provider.Balance(payeePhone).Minor; wallet != cents {
				t.Errorf("the wallet has %d cents, and the payments that were made come to %d", wallet, cents)
			}
		})
	}
}

// mobileTruth is what the payer's ledger says by itself.
func (p *payment) mobileTruth() (booked, held bool) {
	at := func(op contract.Operation) ams.State {
		status, ok := p.books[green].Status(p.t.Context(), ams.Reference(contract.Key(p.id, op))).Value()
		if !ok {
			p.t.Fatalf("greenbank gives no status of %s", op)
		}
		return status.State
	}
	return at(contract.OpBook) == ams.StateBooked, at(contract.OpHold) == ams.StateHeld
}
