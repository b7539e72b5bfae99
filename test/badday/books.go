package badday

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

const (
	customers       = 16
	suspenseAccount = "suspense"
	feeAccount      = "fees"
)

// entry is a credit in the books of a place, or a debit if it is negative. At a rail the account is the outside party's phone
// number, which a refund lacks.
type entry struct {
	place, account string
	cents          int64
}

func (e entry) shillings() int64 { return max(e.cents, -e.cents) / 100 }

// customer returns an account's id, which is also its holder's phone number.
func customer(tenant string, n int) string { return fmt.Sprintf("2541%03d%05d", tenant[0], n) }

// accountsOf returns a tenant's accounts. The last customer takes no part in ordinary traffic, so that an event can freeze it.
func accountsOf(tenant string) (accounts []ledger.AccountSpec) {
	ids := []string{suspenseAccount, feeAccount}
	for n := range customers + 1 {
		ids = append(ids, customer(tenant, n))
	}
	for _, id := range ids {
		aliases := []ams.PartyID{{Type: "MSISDN", Identifier: id}, {Type: "ACCOUNT_ID", Identifier: id}}
		accounts = append(accounts, ledger.AccountSpec{Account: ams.Account(id), Holder: "Holder", Opening: kes(ample), Aliases: aliases})
	}
	if tenant == Amber { // Money in its suspense account that no item accounts for is a break.
		accounts[0].Opening = kes(0)
	}
	return accounts
}

// withLedger opens a built-in ledger beside the hub.
func withLedger(t *testing.T, path string, use func(*ledger.Ledger)) {
	opened, err := ledger.Open(t.Context(), ledger.Options{Path: path})
	must(t, err)
	defer opened.Close()
	use(opened)
}

// books is what the places have recorded.
type books struct {
	entries []entry
	holds   []entry // those that are still open
}

func (w *World) readBooks(hub Hub) *books {
	b := &books{}
	b.readRails(w)
	for _, tenant := range []string{Amber, Jade} {
		withLedger(w.t, hub.Ledger(tenant), func(l *ledger.Ledger) { b.readLedger(w.t, tenant, l) })
	}
	b.readFineract(w.t, Cobalt, w.cores[0])
	for _, other := range w.cores[1:] {
		b.readFineract(w.t, "another bank's Fineract", other)
	}
	return b
}

// railRows returns what the rails that send statements have executed.
func (w *World) railRows() (rows []row) {
	for _, moved := range w.mpesa.Transactions() {
		if moved.Kind == "prompt" || moved.Kind == "paybill" {
			moved.Shillings = -moved.Shillings
		}
		rows = append(rows, row{entry{mpesa, moved.Phone, 100 * moved.Shillings}, moved.Receipt})
	}
	for _, moved := range w.mtn.Transactions() {
		if moved.Kind == "requesttopay" {
			moved.Amount = moved.Amount.Neg()
		}
		rows = append(rows, row{entry{mtn, moved.Phone, moved.Amount.Minor}, moved.Receipt})
	}
	for _, server := range w.banks {
		rows = append(rows, server.rows()...)
	}
	return rows
}

func (b *books) readRails(w *World) {
	for _, r := range w.railRows() {
		b.entries = append(b.entries, r.entry)
	}
	for _, transfer := range w.scheme.Transfers() {
		if transfer.State == committed {
			b.entries = append(b.entries, entry{mojaloop, peerPhone, cents(transfer.Amount.Amount)})
		}
	}
}

func (b *books) readLedger(t *testing.T, tenant string, l *ledger.Ledger) {
	must(t, l.Check(t.Context()))
	must(t, l.Postings(t.Context(), time.Unix(0, 0), time.Now().Add(time.Hour), func(p ams.Posting) error {
		b.entries = append(b.entries, entry{tenant, string(p.Account), p.Amount.Minor})
		return nil
	}))
	accounts, err := l.Accounts(t.Context())
	must(t, err)
	for _, a := range accounts {
		for _, hold := range a.Holds {
			b.holds = append(b.holds, entry{tenant, string(a.Account), -hold.Amount.Minor})
		}
	}
}

func (b *books) readFineract(t *testing.T, place string, core *fineractdouble.Server) {
	for _, a := range accountsOf(Cobalt) {
		id := string(a.Account)
		r := httptest.NewRequest(http.MethodGet, fineractdouble.Root+"/savingsaccounts/external-id/"+id+"?associations=transactions", nil)
		r.SetBasicAuth("hub", "hub")
		r.Header.Set("Fineract-Platform-TenantId", Cobalt)
		got := httptest.NewRecorder()
		core.ServeHTTP(got, r)
		var account struct {
			Transactions []struct {
				Amount               json.Number
				Reversed             bool
				ReleaseTransactionID int64
				TransactionType      struct{ Deposit, Withdrawal, AmountHold bool }
			}
		}
		must(t, response{status: got.Code, body: got.Body.String()}.decode(&account))
		for _, line := range account.Transactions[:len(account.Transactions)-1] { // the last is the opening deposit
			switch amount := cents(strings.TrimSuffix(line.Amount.String(), "0000")); {
			case line.Reversed:
			case line.TransactionType.Deposit:
				b.entries = append(b.entries, entry{place, id, amount})
			case line.TransactionType.Withdrawal:
				b.entries = append(b.entries, entry{place, id, -amount})
			case line.TransactionType.AmountHold && line.ReleaseTransactionID == 0:
				b.holds = append(b.holds, entry{place, id, -amount})
			}
		}
	}
}
