package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"
)

// customers is the number of accounts at each bank, beyond those of the callers. Most are in only one or two payments of a round.
const customers = 10_000

// The shares of a round's payments, in percent. The rest are transfers between the two banks.
const (
	payoutShare = 15
	batchShare  = 15
	refundShare = 5
)

var (
	givenNames  = strings.Fields("Ada Amina Baraka Chidi Esi Fatou Grace Hassan Imani Juma Kofi Lindiwe Moussa Naledi Sipho Wanjiru Zawadi")
	familyNames = strings.Fields("Abara Banda Diallo Dlamini Kamau Keita Mensah Moyo Mwangi Ndlovu Obi Okafor Otieno Phiri Traore")
)

func customerPhone(side, customer int) string { return phone(side, payers+customer) }

// openCustomers writes to the ledgers' tables, as openAccounts does.
func (s *installation) openCustomers(ctx context.Context) error {
	const open = `INSERT INTO %[1]s.accounts VALUES ('%[2]s', 'CUSTOMER', '%[4]s', 'USD', 'OPEN', 100000000, 0);
		INSERT INTO %[1]s.aliases VALUES ('MSISDN', '%[3]s', '', '%[2]s');`
	var statements strings.Builder
	draw := rand.New(rand.NewPCG(1, 0))
	for side, tenant := range banks {
		for customer := range customers {
			holder := givenNames[draw.IntN(len(givenNames))] + " " + familyNames[draw.IntN(len(familyNames))]
			account := fmt.Sprintf("%d%09d", side+1, customer*7919)
			fmt.Fprintf(&statements, open, ledgerSchemas+tenant, account, customerPhone(side, customer), holder)
		}
	}
	return s.database.Exec(ctx, statements.String())
}

// mixer makes a bank's usual payments, with random customers, amounts and keys.
type mixer struct {
	hub              *installation
	payer, payee     *payer
	batchRows, drawn atomic.Uint64
}

func newMixer(ctx context.Context, s *installation) (*mixer, error) {
	m := &mixer{hub: s, payer: s.newPayer(nil), payee: s.newPayer(nil)}
	var err error
	m.payee.tenant = banks[1]
	if m.payee.apiKey, err = s.shell(ctx, ". tenants/"+banks[1]+`.env; echo "$PAYHUB_TOKEN"`); err != nil {
		return nil, err
	}
	return m, s.openCustomers(ctx)
}

// draw returns the source of the next payment, which is the same for each installation.
func (m *mixer) draw() *rand.Rand { return rand.New(rand.NewPCG(m.drawn.Add(1), 0)) }

// round makes a number of payments, and waits until the exporters have them.
func (m *mixer) round(ctx context.Context, payments int) (result, error) {
	s := m.hub
	database := cpuOfTree(s.database.PID())
	r, err := s.exported(ctx, func() (result, error) {
		began, cpu := time.Now(), cpuOf(s.processes())
		rows, refunds := payments*batchShare/100, payments*refundShare/100
		calls, ctx := errgroup.WithContext(ctx)
		calls.SetLimit(payers + 1)
		calls.Go(func() error { return m.batch(ctx, rows) })
		singles := payments - rows - refunds
		for n := range singles {
			calls.Go(func() error { return m.single(ctx, n, singles, payments) })
		}
		err := calls.Wait()
		made := float64(payments)
		return result{perSecond: made / time.Since(began).Seconds(), cpu: milliseconds(cpuOf(s.processes())-cpu) / made}, err
	})
	s.made += float64(payments)
	r.databaseCPU = milliseconds(cpuOfTree(s.database.PID())-database) / float64(payments)
	s.bench.say("mix: %d payments, %.0f/s, %.2f ms CPU each, %.2f of PostgreSQL; %s", payments, r.perSecond, r.cpu, r.databaseCPU, machine())
	return r, err
}

// single makes the nth of a round's single payments. The payouts, and the transfers that are refunded, are spread evenly over those.
func (m *mixer) single(ctx context.Context, n, singles, payments int) error {
	const stride = 7919 // a prime
	turn, payouts := n*stride%singles, payments*payoutShare/100
	draw := m.draw()
	order := m.order(draw, turn < payouts)
	id, err := m.payer.order(ctx, n, "/v1/payments", keyOf(draw), order)
	if err == nil && turn >= payouts && turn < payouts+payments*refundShare/100 {
		_, err = m.payee.order(ctx, n, "/v1/payments/"+id+"/refunds", keyOf(draw), map[string]any{})
	}
	return err
}

func (m *mixer) order(draw *rand.Rand, isPayout bool) map[string]any {
	party := func(phone string) map[string]string { return map[string]string{"type": "MSISDN", "id": phone} }
	order := map[string]any{
		"from": party(customerPhone(0, draw.IntN(customers))), "to": party(customerPhone(1, draw.IntN(customers))),
		"amount": fmt.Sprintf("%d.%02d", 1+draw.IntN(200), draw.IntN(100)), "currency": "USD",
	}
	if isPayout {
		order["to"] = party(fmt.Sprintf("2547%08d", draw.IntN(100_000_000)))
	}
	if draw.IntN(2) == 0 {
		order["reference"] = fmt.Sprint("INV-", draw.IntN(10_000_000))
	}
	return order
}

func keyOf(draw *rand.Rand) string {
	return uuid.NewSHA1(uuid.Nil, fmt.Append(nil, draw.Uint64())).String()
}

// batch pays the wages of one employer.
func (m *mixer) batch(ctx context.Context, rows int) error {
	key, last := keyOf(m.draw()), int(m.batchRows.Add(uint64(rows)))
	// Each batch has other payees, because the hub holds one that repeats an earlier one.
	body, err := batchOf(key, rows, func(row int) (string, string) { return phone(0, 0), customerPhone(1, (last-row)%customers) })
	if err != nil {
		return err
	}
	return m.payer.payBatch(ctx, key, body, rows)
}

// order posts an order to a route of /v1, and waits until its payment is COMMITTED.
func (c *payer) order(ctx context.Context, caller int, route, key string, order map[string]any) (string, error) {
	body, err := json.Marshal(order)
	if err != nil {
		return "", err
	}
	var shown shownPayment
	if err := c.call(ctx, http.MethodPost, c.bases[caller%len(c.bases)]+route, key, string(body), &shown); err != nil {
		return "", err
	}
	return c.await(ctx, caller, key, shown)
}
