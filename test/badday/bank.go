package badday

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/payhub/payhub/internal/sim"
)

// httpBank is an idempotent adapter of the rail contract that pays and collects at once.
type httpBank struct {
	issuer string
	client http.Client

	mu   sync.Mutex
	paid map[string]*bankPayout // by the operation's path
}

type bankPayout struct {
	entry
	callbackURL string
	returned    bool
}

const bankDone = `{"state":"done","providerReference":"BK%d"}`

func (b *httpBank) serve(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	fault, _ := sim.Due(r)
	paid, known := b.paid[r.URL.Path]
	known = known && fault != sim.Lagging
	var order struct {
		Party             struct{ PartyIdentifier string }
		Amount            struct{ Amount string }
		Kind, CallbackURL string
	}
	switch {
	case r.URL.Path == "/capabilities":
		fmt.Fprintf(w, `{"operations":["payout","collect"],"idempotent":true,"issuer":%q}`, b.issuer)
	case known && paid.returned:
		fmt.Fprintf(w, `{"state":"returned","providerReference":"BK%d","returnId":"RT%[1]d"}`, paid.shillings())
	case known:
		fmt.Fprintf(w, bankDone, paid.shillings())
	case r.Method == http.MethodGet:
		fmt.Fprint(w, `{"state":"none"}`)
	case json.NewDecoder(r.Body).Decode(&order) != nil:
		w.WriteHeader(http.StatusBadRequest)
	case strings.HasSuffix(order.Party.PartyIdentifier, fullWallet):
		fmt.Fprint(w, `{"state":"rejected","code":"LIMIT_EXCEEDED"}`)
	default:
		credit := entry{bank, order.Party.PartyIdentifier, cents(order.Amount.Amount)}
		if order.Kind == "collect" {
			credit.cents = -credit.cents
		}
		b.paid[r.URL.Path] = &bankPayout{entry: credit, callbackURL: order.CallbackURL}
		fmt.Fprintf(w, bankDone, credit.shillings())
	}
}

// giveBack undoes the operation of an amount and calls the hub back twice. It reports whether there is such an operation.
func (b *httpBank) giveBack(shillings int64) bool {
	var address string
	b.mu.Lock()
	for _, paid := range b.paid {
		if paid.shillings() == shillings {
			paid.returned, address = true, paid.callbackURL
		}
	}
	b.mu.Unlock()
	if address == "" {
		return false
	}
	for range 2 {
		if response, err := b.client.Post(address, "application/json", strings.NewReader("{}")); err == nil {
			response.Body.Close()
		}
	}
	return true
}

func (b *httpBank) rows() (all []row) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, paid := range b.paid {
		all = append(all, row{paid.entry, fmt.Sprint("BK", paid.shillings())})
		if paid.returned {
			all = append(all, row{entry{bank, paid.account, -paid.cents}, fmt.Sprint("RT", paid.shillings())})
		}
	}
	return all
}
