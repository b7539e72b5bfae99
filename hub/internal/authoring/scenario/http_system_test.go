//go:build slow

package scenario_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// An HTTP account system has no atomic transfer, and its attributes and balances come through the contract.
func TestGrantsAndFactsEndAlikeWithAnHTTPAccountSystem(t *testing.T) {
	for _, example := range []string{"round-up", "overdraft", "cashback", "unusual-payments", "two-signatories"} {
		path := filepath.Join("../../../../examples", example)
		folder, err := flowtest.Read(path)
		must(t, err)
		for i, c := range runExample(t, path).Cases {
			hubtest.Run(t, c.File+"/"+c.Name, func(t *testing.T) {
				driver := scenario.NewDriver(t, folder.Files[0], i, folder.Models)
				adapterOf := func(system ams.System) string { return hubtest.NewServer(t, contractOf(system)).URL }
				got := driver.Play(startHub(t, driver, path, adapterOf))
				if !reflect.DeepEqual(got, c.Outcome) {
					t.Errorf("the hub ends with\n%+v, and the scenario with\n%+v", got, c.Outcome)
				}
			})
		}
	}
}

// operation is a write of the account system contract, and its receipt.
type operation struct {
	Reference ams.Reference `json:"reference"`
	Account   ams.Account   `json:"account"`
	Amount    string        `json:"amount"`
	Currency  string        `json:"currency"`
	Direction ams.Direction `json:"direction"`
	Hold      ams.Reference `json:"hold"`
	At        time.Time     `json:"at"`
}

// contractOf serves a case's mock as an HTTP adapter would.
func contractOf(system ams.System) http.Handler {
	var executed sync.Map
	mux := http.NewServeMux()
	mux.HandleFunc("GET /health", func(w http.ResponseWriter, _ *http.Request) { respond(w, struct{}{}, nil, 0) })
	mux.HandleFunc("GET /holds", func(w http.ResponseWriter, _ *http.Request) { respond(w, map[string][]any{"holds": {}}, nil, 0) })
	mux.HandleFunc("GET /parties", func(w http.ResponseWriter, r *http.Request) {
		found := system.LookupParty(r.Context(), ams.PartyID{Type: r.FormValue("type"), Identifier: r.FormValue("id")})
		party, isFound := found.Value()
		if !isFound {
			respond(w, nil, found.Err(), http.StatusNotFound)
			return
		}
		showAccount(w, r, system, party.Account)
	})
	mux.HandleFunc("GET /accounts/{account}", func(w http.ResponseWriter, r *http.Request) {
		showAccount(w, r, system, ams.Account(r.PathValue("account")))
	})
	mux.HandleFunc("GET /operations", func(w http.ResponseWriter, r *http.Request) {
		var err error
		receipt, isExecuted := executed.Load(ams.Reference(r.FormValue("reference")))
		if !isExecuted {
			err = ams.Rejection{Code: "OPERATION_NOT_FOUND"}
		}
		respond(w, receipt, err, http.StatusNotFound)
	})
	mux.HandleFunc("POST /{write}", func(w http.ResponseWriter, r *http.Request) {
		o := operation{At: time.Now()}
		err := json.NewDecoder(r.Body).Decode(&o)
		if err == nil {
			err = execute(r.Context(), system, r.PathValue("write"), o)
		}
		if err == nil {
			executed.Store(o.Reference, o)
		}
		respond(w, o, err, http.StatusUnprocessableEntity)
	})
	return mux
}

func showAccount(w http.ResponseWriter, r *http.Request, system ams.System, id ams.Account) {
	read := system.Balance(r.Context(), id)
	balance, _ := read.Value()
	attributes, _ := ams.AttributesOf(r.Context(), system, id).Value()
	respond(w, map[string]any{
		"account": id, "name": id, "status": ams.StandingOpen, "currency": balance.Ledger.Currency, "attributes": attributes,
		"balance": balance.Ledger.Decimal(), "available": balance.Available.Decimal(),
	}, read.Err(), http.StatusNotFound)
}

func execute(ctx context.Context, system ams.System, write string, o operation) error {
	amount, err := money.Parse(o.Amount, o.Currency)
	switch {
	case err != nil:
		return err
	case write == "holds":
		hold := ams.HoldRequest{Reference: o.Reference, Account: o.Account, Amount: amount, Expires: time.Now().Add(24 * time.Hour)}
		return system.Hold(ctx, hold).Err()
	case write == "releases":
		return system.Release(ctx, ams.ReleaseRequest{Reference: o.Reference, Hold: o.Hold}).Err()
	case o.Direction == ams.DirectionCredit:
		return system.Credit(ctx, ams.CreditRequest{Reference: o.Reference, Account: o.Account, Amount: amount}).Err()
	}
	return system.Book(ctx, ams.BookRequest{Reference: o.Reference, Hold: o.Hold, Amount: amount}).Err()
}

// respond writes a body, or an error. rejected is the status of a rejection.
func respond(w http.ResponseWriter, body any, err error, rejected int) {
	w.Header().Set("Content-Type", "application/json")
	if rejection, isRejected := errors.AsType[ams.Rejection](err); isRejected {
		w.WriteHeader(rejected)
		body = map[string]any{"code": rejection.Code, "message": rejection.Reason}
	} else if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
	_ = json.NewEncoder(w).Encode(body) // The hub queries the outcome of a lost response.
}
