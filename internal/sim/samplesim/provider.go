// Package samplesim is the imaginary provider that the adapters of payhub rail new call. It keeps its transactions in memory.
//
// The end of a phone number selects the outcome:
//
//	0001  has no wallet           0003  is processed for a second, then calls back
//	0002  is over its limit       0004  is executed, and the response is HTTP 504
//	                              0005  gets a status that the adapters do not list
package samplesim

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Order is a request to move money. Its amount is in major units.
type Order struct {
	Key       string `json:"key"`
	Kind      string `json:"kind"`
	Phone     string `json:"phone"`
	Amount    string `json:"amount"`
	Currency  string `json:"currency"`
	NotifyURL string `json:"notifyUrl,omitempty"`
}

// Transaction is the provider's record of an order.
type Transaction struct {
	Order
	Receipt string `json:"receipt"`
	Status  string `json:"status"`

	// change is its effect on the float, and bookedAt is when it has succeeded.
	change   money.Amount
	bookedAt time.Time
}

const (
	successful = "SUCCESSFUL"
	processing = "PROCESSING"
)

var statusByEnding = map[string]string{"0001": "NO_WALLET", "0002": "OVER_LIMIT", "0003": processing, "0005": "E4711"}

// Provider is safe for concurrent use.
type Provider struct {
	client *http.Client

	mu           sync.Mutex
	float        money.Amount
	transactions map[string]*Transaction
	batches      map[string][]*Transaction
	booked       []*Transaction
}

// New returns a provider that calls back through a client. It accepts every currency, and only that of the float can run out.
func New(float money.Amount, client *http.Client) *Provider {
	return &Provider{client: client, float: float, transactions: map[string]*Transaction{}, batches: map[string][]*Transaction{}}
}

// TopUp adds to the float.
func (p *Provider) TopUp(minor int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.float.Minor += minor
}

func ending(phone string) string { return phone[max(len(phone)-4, 0):] }

// execute needs the lock.
func (p *Provider) execute(o Order) *Transaction {
	t := &Transaction{Order: o, Receipt: rand.Text()[:10], Status: processing}
	p.transactions[o.Key] = t
	amount, err := money.Parse(o.Amount, o.Currency)
	t.change = amount
	if o.Kind == "payout" {
		t.change = amount.Neg()
	}
	status := cmp.Or(statusByEnding[ending(o.Phone)], successful)
	switch {
	case err != nil:
		status = "INVALID_AMOUNT"
	case amount.Currency == p.float.Currency && p.float.Minor+t.change.Minor < 0:
		status = "NO_FLOAT"
	case status == processing:
		time.AfterFunc(time.Second, func() { p.finish(t) })
	}
	p.end(t, status)
	return t
}

// end needs the lock. It leaves a transaction alone that has ended.
func (p *Provider) end(t *Transaction, status string) {
	if t.Status != processing {
		return
	}
	t.Status = status
	if status != successful {
		return
	}
	t.bookedAt = time.Now()
	p.booked = append(p.booked, t)
	if t.change.Currency == p.float.Currency {
		p.float.Minor += t.change.Minor
	}
}

func (p *Provider) finish(t *Transaction) {
	p.mu.Lock()
	p.end(t, successful)
	p.mu.Unlock()
	if t.NotifyURL == "" {
		return
	}
	if response, err := p.client.Post(t.NotifyURL, "text/plain", nil); err == nil { // payhub polls too.
		_ = response.Body.Close()
	}
}
