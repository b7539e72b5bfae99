//go:build integration || slow

package histories

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	currency "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// With the option scheme, greenbank takes part in a Mojaloop scheme, in which Pia banks at pinkbank.
const (
	pink = "pinkbank"
	pia  = "pia"
)

// scheme is the simulated switch. It signs nothing, so that a history needs no key.
type scheme struct {
	*simhub.Hub
	// url is the switch's, and listener is the address at which it reaches the hub.
	url, listener string
	// refunds has the item of the payout that each of pinkbank's refunds names, by the refund's transfer id.
	refunds map[string]*item
}

func hasScheme(w *world) bool { return w.scheme != nil }

// withScheme drops the options whose flows and rails would take the scheme's payments.
func withScheme(options map[string]string) map[string]string {
	if options["scheme"] != "" {
		options["exchange"], options["charges"] = "", strings.TrimSuffix(strings.TrimSuffix(options["charges"], "split"), ",")
	}
	return options
}

// newScheme returns nil unless the settings have the option.
func newScheme(t *testing.T, settings step) *scheme {
	if settings.options["scheme"] == "" {
		return nil
	}
	simulator, err := simhub.New(simhub.Options{Seed: 1, Unsigned: true, NoOnUs: true})
	must(err)
	s := &scheme{Hub: simulator, url: servePlace(t, simulator.Handler()), listener: hubtest.FreeAddress(t)}
	s.refunds = map[string]*item{}
	must(s.Register(simhub.Participant{FSPID: green, URL: "http://" + s.listener + "/fspiop/" + green}))
	for _, customer := range []string{"ann", "bob", "shop"} {
		s.RegisterParty("MSISDN", firstPhones[customer], "", green)
	}
	account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: firstPhones[pia]}
	account.Balance = currency.Amount{Minor: int64(openingBalance), Currency: "USD"}
	_, err = s.AddPeer(simhub.PeerOptions{FSPID: pink, Accounts: []simhub.PeerAccount{account}})
	must(err)
	running, end := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	ended.Go(func() { s.Run(running) })
	t.Cleanup(func() {
		end()
		ended.Wait()
	})
	return s
}

// join adds the scheme to greenbank's settings, and returns the further flags.
func (s *scheme) join(tenant object) []string {
	if s == nil {
		return nil
	}
	tenant["scheme"], tenant["mojaloop"] = "mojaloop", object{"hub": s.url, "version": "1.1", "secret": incomingKey}
	return []string{"--scheme-listen", s.listener}
}

// schemeMovements returns the transfers that the switch has committed, as rows of a rail's books.
func (w *world) schemeMovements() (rows []*movement) {
	if !hasScheme(w) {
		return nil
	}
	for _, t := range w.scheme.Transfers() {
		if t.State != fspiop.StateCommitted {
			continue
		}
		row := &movement{receipt: t.ID, wallet: pia, amount: parseCents(t.Amount.Amount), money: w.ownerOfTransfer(t.ID)}
		if t.Payer == green {
			row.amount = -row.amount
		}
		rows = append(rows, row)
	}
	return rows
}

// ownerOfTransfer also finds the money of a later attempt, whose id differs from its payment's in the last two bytes.
func (w *world) ownerOfTransfer(id string) *money {
	for known, m := range w.owners {
		if isAttemptOf(id, known) {
			return m
		}
	}
	return nil
}

func isAttemptOf(transfer, payment string) bool {
	return strings.HasPrefix(payment, transfer[:len(transfer)-4])
}

// schemeMovementOf returns what the switch has committed for a payment, or nil.
func (w *world) schemeMovementOf(id string) *movement {
	return first(w.schemeMovements(), func(m *movement) bool { return isAttemptOf(m.receipt, id) })
}

// awaitScheme waits until the switch has ended every transfer, and the hub has had the time to query it.
func (w *world) awaitScheme() {
	if !hasScheme(w) {
		return
	}
	isOpen := func(p simhub.Payment) bool {
		return p.State != simhub.PaymentCommitted && p.State != simhub.PaymentFailed
	}
	within(2*time.Minute, func() bool {
		sent, _ := w.scheme.Payments(pink)
		return !slices.ContainsFunc(sent, isOpen)
	})
}

// judgeScheme compares the hub's payments with the switch's transfers.
func (w *world) judgeScheme() {
	for _, moved := range w.schemeMovements() {
		p := first(w.payments, func(p *payment) bool { return isAttemptOf(moved.receipt, p.transfer()) })
		switch payout := w.scheme.refunds[moved.receipt]; {
		case moved.money == nil:
			w.fail(authority, "a transfer at the switch follows from no order", nil, "%s", moved.receipt)
		case p == nil || p.State != committed:
			w.fail(views, "a transfer is committed at the switch, and not at the hub", moved.money, "%s is %+v", moved.receipt, p)
		case w.isUnrecorded(p, payout):
			w.fail(views, "a payout hides its refund over the scheme", payout.money, "%s lacks %s", payout.id, p.ID)
		}
	}
}

// isUnrecorded reports whether a payout fails to list a refund that has reached its payer. One that has left the engine lists no such
// return. Both arguments may be nil.
func (w *world) isUnrecorded(refund *payment, it *item) bool {
	if refund == nil || it == nil {
		return false
	}
	payout := first(w.payments, func(p *payment) bool { return p.ID == it.id })
	hasExpired := slices.ContainsFunc(w.expired, func(p *payment) bool { return p.ID == it.id })
	if payout == nil || hasExpired || refund.postings()[it.money.payer] <= 0 {
		return false
	}
	return !slices.ContainsFunc(payout.Returns, func(r paymentReturn) bool { return r.State == "booked" && r.Payment == refund.ID })
}
