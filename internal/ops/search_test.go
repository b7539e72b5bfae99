package ops

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pressly/goose/v3"
)

func TestAmountsAreReadAsClerksWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"10.50": "[{10.5 }]", "1,500": "[{1500 }]", "1500 kes": "[{1500 KES}]", "KES 1,500": "[{1500 KES}]", "Ksh1,500.00": "[{1500 KES}]",
		"Ksh. 1500": "[{1500 KES}]", "10,50 USD": "[{10.5 USD}]", "1 500,25 EUR": "[{1500.25 EUR}]", "1\u202f500 XOF": "[{1500 XOF}]",
		"1.500,00 €": "[{1500 EUR}]", "1.500 XOF": "[{1500 XOF}]", "$10.50": "[{10.5 }]", "1.500 KWD": "[{1.5 KWD} {1500 KWD}]",
		"100usd": "[{100 USD}]", "QK1234": "[]", "USD 5 EUR": "[]", "1,5,0": "[]", "071 010 1999": "[]", strings.Repeat("9", 30): "[]",
	} {
		var got []string
		for _, a := range amountsOf(text) {
			got = append(got, "{"+a.Value+" "+a.Currency+"}")
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%q is read as %v, want %s", text, got, want)
		}
	}
}

// addReceived stores a payment of a released flow as every release has: with its names as they were written.
func addReceived(t *testing.T, d database, key int, receipt, amount, currency string) {
	references := map[string]string{mpesaReceipt: receipt}
	known, err := json.Marshal(map[string]any{"transactionId": fmt.Sprint("t-", key), "$references": references})
	const insert = `INSERT INTO payments (instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee,
		payer_fsp, payee_fsp, amount, amount_sorted, currency, batch_id, state, reason, code, failures, started_at, changed_at, ended_at, facts)
		VALUES (?, 'TRANSFER', ?, '', '', '', 'green', '', '', '', '', ?, ?, ?, '', 'COMMITTED', '', '', 0, ?, 1, 1, ?)`
	err = errors.Join(err, errorOf(d.write.ExecContext(t.Context(), d.sql(insert),
		key, fmt.Sprint("t-", key), amount, sortedAmount(amount), currency, key, string(known))))
	for _, name := range []string{receipt, plainAmount(amount), "254708374149"} {
		const insertName = "INSERT INTO payment_names (name, instance_key) VALUES (?, ?)"
		err = errors.Join(err, errorOf(d.write.ExecContext(t.Context(), d.sql(insertName), name, key)))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// earlierStore fills a store of the schema that data format 4 had, and opens it.
func earlierStore(t *testing.T, address string) *Store {
	d, dialect, folder, version := database{server: isServer(address)}, goose.DialectSQLite3, "migrations/sqlite", int64(24)
	var err error
	if d.server {
		dialect, folder, version = goose.DialectPostgres, "migrations/postgres", 22
		d.cancelledWaits = new(atomic.Uint64)
		d.write, err = d.openPool(address, writeTime, 1)
	} else {
		d.write, err = openFile(address, 1, "synchronous(OFF)")
	}
	files, missing := fs.Sub(migrations, folder)
	provider, invalid := goose.NewProvider(dialect, d.write, files)
	if err := errors.Join(err, missing, invalid, errorOf(provider.UpTo(t.Context(), version))); err != nil {
		t.Fatal(err)
	}
	addReceived(t, d, 1, "QKT4XY12AB", "1500.00", "KES")
	addReceived(t, d, 2, "MP260504.1307.L06941", "20.00", "UGX")
	addReceived(t, d, 3, "7712345678", "30.00", "GHS")
	addReceived(t, d, 4, "ab12cd34ef", "40.00", "GHS")
	for key := 5; key < 5+2*mostNamed; key++ { // These must not crowd the first payment out.
		addReceived(t, d, key, fmt.Sprint("ZZ", 100000+key), "1500.00", "USD")
	}
	d.write.Close()
	s, err := Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func checkReceiptSearch(t *testing.T, s *Store) {
	for text, want := range map[string][]int64{
		"QKT4XY12AB": {1}, "qkt4xy12ab": {1}, "Qkt4xy": {1}, "AB12CD34EF": {4}, "KES 1,500": {1}, "1500 EUR": nil, "QKT4XY12AC": nil,
		"QKT4XY12AB Confirmed.Ksh1,500.00 sent to GREEN for account 254708374149 on 4/5/26 at 1:07 PM.": {1},
		"You have received UGX 20 from 254708374149. Txn ID:mp260504.1307.l06941.Thank you":             {2},
		"Payment received for GHS 30.00 from 254708374149. Transaction ID: 7712345678.":                 {3},
		"QKT0000000 Confirmed. Ksh1,500.00 received from 254708374149":                                  nil,
	} {
		for tenant, want := range map[string][]int64{"green": want, "red": nil} {
			found, err := s.Search(WithTenants(t.Context(), []string{tenant}), text)
			var got []int64
			for _, transfer := range found.Transfers {
				got = append(got, transfer.InstanceKey)
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s finds %v by %q, want %v (%v)", tenant, got, text, want, err)
			}
		}
	}
}

// planOfSearch returns the plan of the lookups that ignore case.
func planOfSearch(t *testing.T, s *Store, explain string, scan func(row, *string) error) (plan string) {
	var keys nameLookups
	keys.add(equalInAnyCase, mostNamed, "qkt4")
	keys.add(beginsInAnyCase, mostNamed, "qkt4", "qkt4"+lastRune)
	err := s.each(t.Context(), explain+keys.sql(), keys.args, func(r row) error {
		var line string
		err := scan(r, &line)
		plan += line + "\n"
		return err
	})
	if err != nil || strings.Count(plan, "payment_names_lower") != 2 {
		t.Errorf("the plan does not use the index twice (%v):\n%s", err, plan)
	}
	return plan
}

func TestReceiptsAreFoundInAnEarlierStore(t *testing.T) {
	s := earlierStore(t, filepath.Join(t.TempDir(), "ops.db"))
	checkReceiptSearch(t, s)
	plan := planOfSearch(t, s, "EXPLAIN QUERY PLAN ", func(r row, line *string) error { return r.Scan(new(int), new(int), new(int), line) })
	if strings.Contains(plan, "SCAN payment_names") {
		t.Errorf("the plan reads all names:\n%s", plan)
	}
}
