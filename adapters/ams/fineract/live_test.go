package fineract_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

// The same kit against a Fineract that is really there, when FINERACT_URL names its API (…/fineract-provider/api/v1). It needs
// FINERACT_PRODUCT, the id of a savings product in USD without charges, and makes clients and accounts. FINERACT_TENANT (default),
// FINERACT_USER (mifos) and FINERACT_PASSWORD (password) say whose.
func TestARealFineractKeepsTheContract(t *testing.T) {
	needFineract(t)
	amstest.Run(t, newLive)
}

func needFineract(t *testing.T) {
	t.Helper()
	if os.Getenv("FINERACT_URL") == "" {
		t.Skip("FINERACT_URL names no Fineract to run the kit on; its double was tested alone")
	}
	t.Cleanup(http.DefaultTransport.(*http.Transport).CloseIdleConnections)
}

func TestARealFineractReturnsCharges(t *testing.T) {
	needFineract(t)
	subject, err := newLive()
	must(t, err)
	l := subject.(*live)
	for calculation, rate := range []json.Number{"1", "1.5"} { // twoCharges
		id, err := l.call("/charges", map[string]any{
			"locale": "en", "name": l.Prefix + string(rate), "chargeAppliesTo": 2, "currencyCode": "USD", "chargeTimeType": 5,
			"chargeCalculationType": calculation + 1, "amount": rate, "active": true,
		})
		must(t, err)
		l.charges = append(l.charges, map[string]any{"chargeId": id, "amount": rate})
	}
	must(t, l.OpenAccount("alice", "Alice", usd(100_000), ams.PartyID{Type: "MSISDN", Identifier: "27"}))
	reverseInAStorm(t, l.System(), l.Network())
}

func TestARealFineractShowsHoldsOfTheFirstRelease(t *testing.T) {
	needFineract(t)
	subject, err := newLive()
	must(t, err)
	l := subject.(*live)
	l.notes = unindexed{l.notes, new(atomic.Bool)}
	must(t, l.Restart())
	must(t, l.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}))
	must(t, hold(l.System(), t).Err())
	listed := l.HeldBefore(t.Context(), time.Now().Add(time.Hour), 1000)
	if got, _ := listed.Value(); len(got) != 1 || got[0].Reference != "t:hold" {
		t.Errorf("the holds are %s", listed)
	}
}

// What runs on a real one is tried on a double.
func TestTheKitForARealFineractWorks(t *testing.T) {
	double := fineractdouble.New(fineractdouble.Options{Tenants: []string{"default"}, User: "mifos", Password: "password"})
	server := httptest.NewServer(double)
	defer server.Close()
	t.Setenv("FINERACT_URL", server.URL+fineractdouble.Root)
	for _, rule := range amstest.Rules() {
		if rule.Name != amstest.RandomRule().Name { // hundreds of histories, which grow slow in one small double
			t.Run(rule.Name, func(t *testing.T) { rule.Run(t, newLive) })
		}
	}
	for _, row := range amstest.Matrix() {
		t.Run(row.Name, func(t *testing.T) { row.Rules()[0].Run(t, newLive) })
	}
	http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	if err := double.Check("default"); err != nil {
		t.Error(err)
	}
}

// live is an institution's Fineract, in which every subject has names of its own.
type live struct {
	amstest.Renamed
	network amstest.Network
	notes   guard.Notes
	ids     map[ams.Account]int64
	charges []map[string]any // of the accounts that are opened
}

func newLive() (amstest.Subject, error) {
	l := &live{notes: guard.NewMemory(), ids: map[ams.Account]int64{}}
	l.Prefix = rand.Text()[:8] + "-"
	return l, l.Restart()
}

func setting(name, usual string) string {
	if value := os.Getenv(name); value != "" {
		return value
	}
	return usual
}

func (l *live) System() ams.System { return l.Renamed }

func (l *live) Network() *amstest.Network { return &l.network }

func (l *live) Restart() (err error) {
	l.Renamed.System, err = fineract.New(l.options(l.network.Around(http.DefaultTransport, fineracttest.Moves)))
	return err
}

func (l *live) options(transport http.RoundTripper) fineract.Options {
	return fineract.Options{
		URL: os.Getenv("FINERACT_URL"), Tenant: setting("FINERACT_TENANT", "default"), User: setting("FINERACT_USER", "mifos"),
		Password: setting("FINERACT_PASSWORD", "password"), Notes: l.notes, HTTP: &http.Client{Transport: transport}, Timeout: time.Minute,
	}
}

// call makes what the kit needs beside the contract, past the network that has faults.
func (l *live) call(path string, body map[string]any) (id int64, err error) {
	text, err := json.Marshal(body)
	if err != nil {
		return 0, err
	}
	r, err := http.NewRequestWithContext(context.Background(), http.MethodPost, os.Getenv("FINERACT_URL")+path, bytes.NewReader(text))
	if err != nil {
		return 0, err
	}
	r.SetBasicAuth(setting("FINERACT_USER", "mifos"), setting("FINERACT_PASSWORD", "password"))
	r.Header.Set("Fineract-Platform-TenantId", setting("FINERACT_TENANT", "default"))
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err
	}
	defer func() { _ = answer.Body.Close() }()
	text, err = io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		return 0, errors.Join(err, fmt.Errorf("%s: %d %s", path, answer.StatusCode, text))
	}
	var made struct {
		ID int64 `json:"resourceId"`
	}
	return made.ID, json.Unmarshal(text, &made)
}

func (l *live) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	today := func(fields map[string]any) map[string]any {
		fields["locale"], fields["dateFormat"] = "en", "dd MMMM yyyy"
		return fields
	}
	day := time.Now().UTC().AddDate(0, 0, -1).Format("02 January 2006")
	client, err := l.call("/clients", today(map[string]any{"officeId": 1, "legalFormId": 1, "fullname": holder, "active": true, "activationDate": day}))
	if err != nil {
		return err
	}
	application := today(map[string]any{
		"clientId": client, "productId": setting("FINERACT_PRODUCT", "1"), "externalId": string(l.Account(account)), "submittedOnDate": day,
	})
	if l.charges != nil {
		application["charges"] = l.charges
	}
	id, err := l.call("/savingsaccounts", application)
	if err != nil {
		return err
	}
	l.ids[account] = id
	path := fmt.Sprintf("/savingsaccounts/%d", id)
	_, err = l.call(path+"?command=approve", today(map[string]any{"approvedOnDate": day}))
	_, err2 := l.call(path+"?command=activate", today(map[string]any{"activatedOnDate": day}))
	if err := errors.Join(err, err2); err != nil {
		return err
	}
	if opening.Minor > 0 {
		if _, err := l.call(path+"/transactions?command=deposit", today(map[string]any{"transactionDate": day, "transactionAmount": opening.Decimal(), "paymentTypeId": 1})); err != nil {
			return err
		}
	}
	named := l.Alias(alias)
	_, err = l.call("/interoperation/parties/"+named.Type+"/"+url.PathEscape(named.Identifier), map[string]any{"accountId": string(l.Account(account))})
	return err
}

func (l *live) SetStanding(account ams.Account, standing ams.Standing) error {
	path := fmt.Sprintf("/savingsaccounts/%d?command=", l.ids[account])
	body := map[string]any{"reasonForBlock": "conformance kit"}
	switch standing {
	case ams.StandingFrozen:
		_, err := l.call(path+"block", body)
		return err
	case ams.StandingOpen:
		_, err := l.call(path+"unblock", map[string]any{})
		return err
	default:
		day := time.Now().UTC().Format("02 January 2006")
		_, err := l.call(path+"close", map[string]any{"closedOnDate": day, "locale": "en", "dateFormat": "dd MMMM yyyy"})
		return err
	}
}

func (l *live) Advance(time.Duration) error { return errors.ErrUnsupported }

func (l *live) Totals() ([]money.Amount, error) { return nil, nil }

func (l *live) Close() error { return nil }

// liveWithPaymentTypes opens alice and bob. FINERACT_CLEARING_ACCOUNT and FINERACT_FEE_ACCOUNT are the ids of two ledger accounts.
func liveWithPaymentTypes(t *testing.T) (options fineract.Options, prefix string) {
	needFineract(t)
	subject, err := newLive()
	must(t, err)
	l := subject.(*live)
	must(t, l.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}))
	must(t, l.OpenAccount("bob", "Bob", usd(0), ams.PartyID{Type: "MSISDN", Identifier: "28"}))
	clearing, err := strconv.ParseInt(setting("FINERACT_CLEARING_ACCOUNT", "1"), 10, 64)
	must(t, err)
	options = l.options(http.DefaultTransport)
	options.PaymentTypes, options.ClearingAccounts = map[string]int64{fineract.Default: 1}, map[string]int64{fineract.Default: clearing}
	return options, l.Prefix
}

func TestARealFineractIgnoresALateCopyOfARejectedBatch(t *testing.T) {
	options, prefix := liveWithPaymentTypes(t)
	rejectThenDeliver(t, options, prefix)
}

func TestARealFineractExecutesEachBatchOnceInAStorm(t *testing.T) {
	options, prefix := liveWithPaymentTypes(t)
	payInAStorm(t, options, prefix, ams.Account("gl:"+setting("FINERACT_FEE_ACCOUNT", "2")), 4)
}

// openLive is an opener. It needs the payment types 1 and 2, which a new Fineract has. Version 1.14.0 ignores the free
// withdrawals of a new charge, so there they must be set in the table m_charge.
func openLive(t *testing.T, configure func(*fineract.Options), cents int64, product fineractdouble.Product) (ams.System, ams.Account) {
	subject, err := newLive()
	must(t, err)
	l, fee := subject.(*live), usd(product.FlatFee).Decimal()
	charge := map[string]any{
		"locale": "en", "name": l.Prefix, "chargeAppliesTo": 2, "currencyCode": "USD", "chargeTimeType": 5, "chargeCalculationType": 1,
		"amount": fee, "active": true,
	}
	if product.FeePaymentType != 0 {
		charge["enablePaymentType"], charge["paymentTypeId"] = true, product.FeePaymentType
	}
	if product.FreeWithdrawals != 0 {
		charge["enableFreeWithdrawalCharge"], charge["freeWithdrawalFrequency"] = true, product.FreeWithdrawals
		charge["restartCountFrequency"], charge["countFrequencyType"] = 1, 2 // each month
	}
	id, err := l.call("/charges", charge)
	must(t, err)
	l.charges = []map[string]any{{"chargeId": id, "amount": fee}}
	must(t, l.OpenAccount("carol", "Carol", usd(cents), ams.PartyID{Type: "MSISDN", Identifier: "27"}))
	options := l.options(http.DefaultTransport)
	configure(&options)
	system, err := fineract.New(options)
	must(t, err)
	return system, l.Account("carol")
}

func TestARealFineractChargesWhatWasHeld(t *testing.T) {
	needFineract(t)
	holdWhatIsCharged(t, openLive)
	competeForAFreeWithdrawal(t, openLive)
}

func TestARealFineractShowsANewBlock(t *testing.T) {
	needFineract(t)
	subject, err := newLive()
	must(t, err)
	l := subject.(*live)
	must(t, l.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}))
	lookUpAroundBlocks(nthPayment(t, l.System(), "alice", 1, "switch"), "alice", func(command string) {
		_, err := l.call(fmt.Sprintf("/savingsaccounts/%d?command=%s", l.ids["alice"], command), map[string]any{"reasonForBlock": "review"})
		must(t, err)
	})
}
