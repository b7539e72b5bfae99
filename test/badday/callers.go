package badday

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// callerTimeout is how long a caller repeats a refused request, or waits for a payment that it wants to refund.
const callerTimeout = 15 * time.Minute

// callers are the tenants' channels and customers.
type callers struct {
	schedule
	mpesa             *darajasim.Simulator
	receiver          string
	requests, refused atomic.Int64

	mu        sync.Mutex
	webhooks  map[string][]webhook // by idempotency key
	sightings []sighting
}

func newCallers(hub client, w *World) *callers {
	c := &callers{mpesa: w.mpesa, webhooks: map[string][]webhook{}}
	c.client, c.minutes = hub, map[time.Duration]context.Context{}
	c.receiver = hubtest.NewServer(w.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event webhook
		if json.NewDecoder(r.Body).Decode(&event) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.webhooks[r.URL.Path[1:]] = append(c.webhooks[r.URL.Path[1:]], event)
	})).URL
	return c
}

func (p *payment) key() string { return fmt.Sprint(p.kind, "-", p.shillings) }

func (p *payment) wantsWebhook() bool { return !p.usesV1() && !p.arrived() && !p.inBatch }

// notified gives a payment its webhooks, and reports whether it lacks none.
func (c *callers) notified(p *payment) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p.webhooks = slices.Clone(c.webhooks[p.key()])
	slices.SortStableFunc(p.webhooks, func(a, b webhook) int { return cmp.Compare(a.EventNumber, b.EventNumber) })
	if !p.wantsWebhook() || !p.listed.final() {
		return true
	}
	return len(p.webhooks) > 0 && p.webhooks[len(p.webhooks)-1].TransferState == p.listed.State
}

func (c *callers) pay(p *payment) {
	if p.kind == paybill {
		p.sent, p.accepted = time.Now(), time.Now()
		c.mpesa.PayBill(p.from.account, strings.Replace(p.to.account, suspenseAccount, "mistyped", 1), p.shillings, false)
		return
	}
	path, body := paymentRequest(p)
	p.submission = c.submit(p, path, body)
}

// payAndRefund sends the refund only if the original commits.
func (c *callers) payAndRefund(original, back *payment) {
	c.pay(original)
	for time.Since(original.sent) < callerTimeout && c.sleep(10*time.Second) {
		switch c.statusOf(original) {
		case committed:
			back.submission = c.submit(back, refundPath(original), "{}")
			return
		case aborted, inDoubt:
			return
		}
	}
}

// payBatch sends rows that have the same tenant and the same institution.
func (c *callers) payBatch(rows []*payment) (batchID string) {
	path, body := batchRequest(rows)
	s := c.submit(rows[0], path, body)
	for _, p := range rows {
		if p.sent.IsZero() { // otherwise an earlier batch had it
			p.submission = s
		}
	}
	return s.batchID
}

// submit repeats a request under its idempotency key for as long as the response invites that, and obeys Retry-After.
func (c *callers) submit(p *payment, path, body string) (s submission) {
	header := map[string]string{"Idempotency-Key": p.key()}
	if s.throughV1 = p.usesV1(); !s.throughV1 {
		header = map[string]string{"X-CorrelationID": p.key()}
	}
	if p.wantsWebhook() {
		header["X-CallbackURL"] = c.receiver + "/" + p.key()
	}
	if p.kind == prompt && !s.throughV1 {
		header["X-Payment-Scheme"] = p.from.place
	}
	for s.sent = time.Now(); time.Since(s.sent) < callerTimeout; {
		c.requests.Add(1)
		at, got := time.Now(), c.do(p.tenant(), http.MethodPost, path, body, header)
		var created struct{ ID, TransactionID, PollingPath string }
		if got.decode(&created) == nil {
			s.accepted, s.responded, s.node = at, time.Now(), got.node
			s.repeat = func() error { return c.do(p.tenant(), http.MethodPost, path, body, header).decode(&struct{}{}) }
			if p.inBatch {
				s.batchID = cmp.Or(created.ID, strings.TrimPrefix(created.PollingPath, "/batch/Summary/"))
			} else {
				s.id = cmp.Or(created.TransactionID, created.ID)
			}
			if p.shillings%7 == 0 { // this caller missed the response; a second payment would show in the list and the books
				_ = s.repeat()
			}
			return s
		}
		c.refused.Add(1)
		s.refusals = append(s.refusals, refusal{at, got})
		seconds, _ := strconv.Atoi(got.header.Get("Retry-After")) // the header is optional
		permanent := got.status/100 == 4 && got.status != http.StatusTooManyRequests
		if permanent || !c.sleep(time.Duration(max(seconds, len(s.refusals)))*time.Second) {
			break
		}
	}
	return s
}
