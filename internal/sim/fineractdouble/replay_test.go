//go:build integration || slow

package fineractdouble_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/recording"
)

// compared are the fields that the adapter reads, except ids that Fineract generates and the texts of errors.
var compared = strings.Fields(`
	.accountId state transferCode quoteCode fspFee amount .currency fspFee.currency pageItems.currency transactions.currency currency.code
	 decimalPlaces accountBalance availableBalance
	status status.active subStatus block blockDebit blockCredit pageItems externalId savingsAmountOnHold summary totalWithdrawalFees
	withdrawalFeeForTransfers allowOverdraft transactions transactionType transactionType.id entryType note reversed date bookingDateTime
	paymentDetailData routingCode receiptNumber errors userMessageGlobalisationCode displayName clientName totalOutstanding
	manuallyReversed rollbackTransaction`)

// replay is a simulator that is led through a recording.
type replay struct {
	*testing.T
	double *fineractdouble.Server
	now    time.Time
	// tenant and password are those of the next request.
	tenant, password string
	keys             map[string]bool
	// ids maps the recorded ids of clients and loan transactions to the simulator's.
	ids map[string]string
}

func newReplay(t *testing.T, broken bool) *replay {
	r := &replay{
		T: t, now: time.Date(2026, 12, 26, 3, 47, 0, 0, time.FixedZone("IST", 5*3600+1800)), tenant: "default", password: "password",
		keys: map[string]bool{}, ids: map[string]string{},
	}
	r.double = fineractdouble.New(fineractdouble.Options{
		Tenants: []string{"default"}, User: "mifos", Password: "password", SwappedCodes: true, BrokenStatement: broken, Now: func() time.Time { return r.now },
	})
	return r
}

func (r *replay) send(e recording.Exchange) *httptest.ResponseRecorder {
	request := httptest.NewRequest(e.Method, e.Path, bytes.NewReader(e.Request))
	request.SetBasicAuth("mifos", r.password)
	request.Header.Set("Fineract-Platform-TenantId", r.tenant)
	request.Header.Set("Idempotency-Key", e.IdempotencyKey)
	r.tenant, r.password, r.keys[e.IdempotencyKey] = "default", "password", true
	return recording.Send(r.double, request)
}

func (r *replay) post(path, body string) {
	r.Helper()
	if w := r.send(recording.Exchange{Method: "POST", Path: fineractdouble.Root + path, Request: []byte(body)}); w.Code != 200 {
		r.Fatalf("%s: %d %s", path, w.Code, w.Body)
	}
}

var products = map[string]fineractdouble.Product{
	"plain": {}, "flat": {FlatFee: 100}, "quoted": {FlatFee: 100, QuotesFee: true}, "percent": {FeeBasisPoints: 150, QuotesFee: true},
	"overdraft": {Overdraft: 10000}, "minimum": {MinimumBalance: 1000}, "whole": {WholeUnits: true}, "lockin": {LockinDays: 30},
	"fixed": {FixedDeposit: true},
}

// prepare does what the recording left out.
func (r *replay) prepare(script string) {
	r.Helper()
	for step := range strings.SplitSeq(script, ";") {
		switch w := strings.Fields(step); w[0] {
		case "open", "apply", "group": // account, balance, product, aliases
			spec := fineractdouble.Account{Tenant: "default", ExternalID: w[1], Holder: "Holder " + w[1], Product: products[w[3]], Pending: w[0] == "apply"}
			spec.Group = w[0] == "group"
			spec.Opening, _ = money.ParseSigned(w[2], "USD")
			for _, alias := range w[4:] {
				parts := strings.Split(alias+"/", "/")
				spec.Aliases = append(spec.Aliases, ams.PartyID{Type: parts[0], Identifier: parts[1], SubID: parts[2]})
			}
			r.now = r.now.AddDate(0, 0, -2)
			if err := r.double.OpenAccount(spec); err != nil {
				r.Fatal(err)
			}
			r.now = r.now.AddDate(0, 0, 2)
		case "PREPARE", "CREATE": // role, account, code, amount, the note's reference
			r.post("/interoperation/transfers?action="+w[0], fmt.Sprintf(
				`{"transactionRole":%q,"accountId":%q,"transactionCode":%[3]q,"transferCode":%[3]q,"amount":{"amount":%s,"currency":"USD"},"note":%q}`,
				w[1], w[2], w[3], w[4], strings.Join(w[5:], " ")))
		case "post":
			r.post(w[1], strings.Join(w[2:], " "))
		case "standing":
			if err := r.double.SetStanding("default", w[1], ams.Standing(w[2])); err != nil {
				r.Fatal(err)
			}
		case "loan":
			r.double.OpenLoan("default", "00000000"+w[1], "Borrower "+w[2], money.Amount{Minor: 102513, Currency: "USD"})
		case "fault":
			r.double.Inject(fineractdouble.Fault(w[1]))
		case "tenant":
			r.tenant = w[1]
		case "password":
			r.password = w[1]
		case "accounting":
			r.double.CloseAccounting("default", w[1] == "closed")
		case "behind":
			r.double.SetBusinessDate("default", r.now.AddDate(0, 0, -1))
		case "later":
			r.now = r.now.AddDate(0, 1, 0)
		default:
			r.Fatalf("unknown step %q", step)
		}
	}
}

var generatedID = regexp.MustCompile(`/(clients|transactions)/\d+$`)

func (r *replay) run(file string, length int, before map[int]string) {
	exchanges := recording.Load(r.T, file)
	if len(exchanges) != length {
		r.Fatalf("%s has %d exchanges, expected %d", file, len(exchanges), length)
	}
	for i, e := range exchanges {
		if script, ok := before[i+1]; ok {
			r.prepare(script)
		}
		e.Path = generatedID.ReplaceAllStringFunc(e.Path, func(end string) string { return r.ids[end] })
		if e.Status == 425 { // not every recording has the header
			e.ServedFromCache = "true"
		}
		if e.ServedFromCache != "" && !r.keys[e.IdempotencyKey] {
			r.send(e) // only the repeat was recorded
		}
		w := r.send(e)
		got, want := essentials(w.Body.Bytes()), essentials(e.Answer)
		if e.Status == 500 && e.ServedFromCache != "" {
			got = want // the text of a Java exception
		}
		if cached := w.Header().Get("x-served-from-cache"); w.Code != e.Status || cached != e.ServedFromCache || !reflect.DeepEqual(got, want) {
			r.Errorf("line %d (%s):\n got %d cached=%q %.600s\nwant %d cached=%q %.600s", i+1, e.Name, w.Code, cached, fmt.Sprint(got), e.Status, e.ServedFromCache, fmt.Sprint(want))
		}
		var recorded, simulated struct{ ID, ClientID int64 }
		if json.Unmarshal(e.Answer, &recorded) == nil && json.Unmarshal(w.Body.Bytes(), &simulated) == nil {
			r.ids[fmt.Sprint("/clients/", recorded.ClientID)] = fmt.Sprint("/clients/", simulated.ClientID)
			r.ids[fmt.Sprint("/transactions/", recorded.ID)] = fmt.Sprint("/transactions/", simulated.ID)
		}
	}
}

// essentials keeps the first cause of an error, and sorts accounts, which Fineract lists in any order.
func essentials(body []byte) any {
	fields, _ := recording.Fields(body, compared).(map[string]any)
	if causes, ok := fields["errors"].([]any); ok {
		fields["errors"] = causes[0]
	}
	if _, client := fields["displayName"]; client {
		return fields["displayName"]
	}
	accounts, _ := fields["pageItems"].([]any)
	slices.SortFunc(accounts, func(a, b any) int {
		return strings.Compare(fmt.Sprint(a.(map[string]any)["externalId"]), fmt.Sprint(b.(map[string]any)["externalId"]))
	})
	return fields
}

func TestEveryRecordedExchangeIsReproduced(t *testing.T) {
	const today = `"locale":"en","dateFormat":"yyyy-MM-dd","transactionDate":"2026-12-26"`
	newReplay(t, true).run("fineract-1.10.1.jsonl", 293, map[int]string{
		1:  "open jtdaq-a 100 plain MSISDN/274585911 EMAIL/jtdaq@x.example/work",
		82: "password wrong", 83: "tenant unknown",
		84: "open samaz-block 100 plain", 86: "PREPARE PAYER samaz-block samaz-block9:hold 1; post /savingsaccounts/2?command=block {}",
		92: "open samaz-blockDebit 100 plain", 94: "PREPARE PAYER samaz-blockDebit samaz-blockDebit9:hold 1; post /savingsaccounts/3?command=blockDebit {}",
		100: "open samaz-blockCredit 100 plain", 102: "PREPARE PAYER samaz-blockCredit samaz-blockCredit9:hold 1; post /savingsaccounts/4?command=blockCredit {}",
		108: "open samaz-closed 0 plain; standing samaz-closed CLOSED", 114: "open samaz-empty 0 plain",
		116: "open samaz-fee 100 flat", 121: "open samaz-fee1 100 flat", 126: "open samaz-fee2 100 quoted",
		132: "open samaz-pct 100 percent", 135: "apply samaz-pct2 0 percent",
		137: `post /savingsaccounts/11?command=activate {}; post /savingsaccounts/11/transactions?command=deposit {"transactionAmount":100}`,
		144: "open samaz-od 10 overdraft", 150: "open samaz-od2 10 overdraft", 157: "open samaz-min 100 minimum", 161: "open samaz-whole 100 whole",
		168: "open samaz-lock 100 lockin", 174: "open samaz-int 1003.84 plain", 180: "open samaz-undo 100 plain",
		181: "open samaz-two 100 plain", 183: "PREPARE PAYER samaz-two samaz-two2:hold 50", 185: "open samaz-spent 5 plain",
		188: "loan 1 vjtxc", 221: "loan 2 aymaj",
		227: `loan 3 nwtnb; post /loans/3/transactions?command=repayment {"transactionAmount":1025.13,"externalId":"samaz-l10:credit",` + today + `}`,
		230: "open pqxzle 100 plain", 235: "open prsiho 0 plain; standing prsiho FROZEN",
		236: "PREPARE PAYER pqxzle c02835f2-4038-509e-b850-361895a2fef3:hold 5", 237: "loan 4 x",
		239: "open phosrj 100 flat; PREPARE PAYER phosrj 601dc5e0-0f28-5ca1-a75b-64caa87d0a8d:hold 100",
		240: "open pgxfvt 100 lockin; PREPARE PAYER pgxfvt 767181c4-295b-586d-aebf-e27613cdb490:hold 10",
		242: "open pxjjsw 100 whole; PREPARE PAYER pxjjsw 445b47bb-4fb6-535b-a539-1eccefd0aea8:hold 10.5", 243: "open pzihyo 100 percent",
		244: "fault conflict", 245: "fault conflict", 246: "fault conflict", 248: "fault conflict",
		250: "open pxedjr 10 overdraft; PREPARE PAYER pxedjr other 30; PREPARE PAYER pxedjr 623c3542-e251-5b1f-84d6-0667ef458dc5:hold 30",
		251: "open pkzdgx 0 plain; fault copy", 252: "open oczon-lock2 100 lockin; PREPARE PAYER oczon-lock2 oczon-lock2:hold 10", 264: "later",
		266: "open pgrepm 100 plain MSISDN/2711433611; fault forbidden", 267: "fault forbidden", 268: "fault forbidden", 271: "fault forbidden",
		276: "loan 5 vnyvs", 282: "open pdrizj 0 plain; fault approval", 285: "tenant unknown", 286: "fault crash",
		288: "loan 6 ptjhh", 289: "fault approval",
	})
}

func TestTheStatementOfAPatchedFineractIsReproduced(t *testing.T) {
	newReplay(t, false).run("fineract-1.10.1-statement-fix-applied.jsonl", 3, map[int]string{
		1: "open fdwln-st 100 plain; PREPARE PAYER fdwln-st h 10.5; CREATE PAYEE fdwln-st c 1 credit fdwln-st:credit",
		2: "CREATE PAYER fdwln-st h 10.5 book fdwln-st:book",
		3: `post /savingsaccounts/1/transactions?command=deposit {"transactionAmount":40}; post /savingsaccounts/1/transactions/6?command=undo {}`,
	})
}

func TestTheErrorsOfVersion114AreReproduced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // a dead key responds after three seconds
		newReplay(t, true).run("fineract-1.14.0-errors.jsonl", 14, map[int]string{
			1: "open ch 90 plain", 2: "loan 1 a", 3: "open fd 100 fixed; PREPARE PAYER fd 713fc1d8-11ca-5771-bd07-3887326a1082:hold 40",
			5: "fault database", 6: "group grp 0 plain", 9: "open hb 0 plain; accounting closed", 10: "loan 2 b; loan 3 c; behind",
			12: "fault crash", 13: "fault crash", 14: "fault crash",
		})
	})
}
