package mojaloop

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

const (
	// maxRounds bounds the quotes of one transfer. A new one replaces a quote that has expired, or whose amount a fee has changed.
	maxRounds = 8
	// maxQuoteRequests is how often the request for one quote is sent.
	maxQuoteRequests    = 3
	defaultQuoteTimeout = 10 * time.Second
	// minValidity is what a quote must have left for its transfer to arrive in time.
	minValidity = time.Second

	memoAgreed = "agreed"
)

// agreed are the amounts that the payment's legs were made for. A later quote must have the same.
type agreed struct {
	Asked    money.Amount `json:"asked"`
	Transfer money.Amount `json:"transfer"`
	// Received is what the payee gets. A later quote may raise it.
	Received money.Amount `json:"received,omitzero"`
}

// requestedQuote is the memo of a request, under [requestMemo].
type requestedQuote struct {
	Amount money.Amount `json:"amount"`
	Sent   int          `json:"sent"`
}

// quoteResponse is the memo of a response, under [responseMemo]. It has terms, a rate or the code of an error.
type quoteResponse struct {
	Terms *fspiop.QuotesPut   `json:"terms,omitempty"`
	Rate  *fspiop.FXQuotesPut `json:"rate,omitempty"`
	Error string              `json:"error,omitempty"`
	echoed
}

func requestMemo(quoteID string) string { return "quote " + quoteID }

// responseMemo names the sender, which is empty for the switch. A response may be stored before the payee's institution is known.
func responseMemo(quoteID, sender string) string { return "quote " + quoteID + " from " + sender }

// memoReader is the part of rail.Memos that a journal has too.
type memoReader interface {
	Get(name string, into any) (at time.Time, found bool)
}

func responseTo(memos memoReader, quoteID, fsp string) (response quoteResponse, found bool) {
	_, found = memos.Get(responseMemo(quoteID, fsp), &response)
	if !found {
		_, found = memos.Get(responseMemo(quoteID, ""), &response)
	}
	return response, found
}

// quotePayout finds the payee, and the terms on which its institution takes the payout.
func (r *Rail) quotePayout(ctx context.Context, op rail.Operation) (rail.Quote, rail.Result) {
	party, wait, result := r.findParty(ctx, op)
	quote := rail.Quote{Name: party.Name, Institution: party.FSP, Wait: wait}
	if result.State != rail.Done || op.Payment.Stage == rail.StageScreening {
		return quote, result
	}
	if op.Payment.Stage == rail.StagePricing {
		quote.Cost, quote.Wait, result = conversion{Rail: r, op: op, validAt: op.Payment.Now}.price(ctx)
		return quote, result
	}
	op.Amount = amountDue(op)
	n := negotiation{Rail: r, op: op, fsp: party.FSP, asked: op.Amount, validAt: op.Payment.Now}
	response, wait, result := n.run(ctx)
	if result.State != rail.Done {
		quote.Wait = wait
		return quote, result
	}
	terms, feesOnTop := n.withCommission(*response.Terms), detailsOf(op).AmountType == receive
	transfer, err := money.Parse(terms.TransferAmount.Amount, terms.TransferAmount.Currency)
	debit, tooHigh := payerDebit(wire(op.Amount), feesOnTop, terms, cmp.Or(r.MaxFeePercent, defaultMaxFeePercent))
	if tooHigh != nil {
		return quote, rail.Result{State: rail.Rejected, Code: contract.CodeLimitExceeded, Reason: tooHigh.Error()}
	}
	mayDiffer := debit.Value != "" && !converts(op) // a conversion buys exactly the amount
	if err != nil || transfer != op.Amount && !mayDiffer {
		return quote, rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the quote is about another amount"}
	}
	if transfer != op.Amount {
		quote.Amount = transfer
	}
	received := payeeReceives(*response.Terms)
	if short := min(transfer.Minor, op.Amount.Minor) - received.Minor; short > 0 { // the payer bears what exceeds the amount
		quote.Fee = money.Amount{Minor: short, Currency: transfer.Currency}
	}
	op.Payment.Memos.Put(memoAgreed, agreed{Asked: op.Amount, Transfer: transfer, Received: received})
	return quote, result
}

// withCommission restores the commission, for which ISO 20022 has no member, from the transfer amount that it has lowered. Nobody has
// declared it, so it has the limit of a fee.
func (n negotiation) withCommission(terms fspiop.QuotesPut) fspiop.QuotesPut {
	if !n.ISO20022 {
		return terms
	}
	asked := decimal(new(amountOf(wire(n.asked))))
	commission := new(big.Rat).Sub(asked, decimal(&terms.TransferAmount))
	if detailsOf(n.op).AmountType == receive {
		commission.Add(commission, decimal(terms.PayeeFSPFee))
	}
	limit := asked.Mul(asked, big.NewRat(int64(cmp.Or(n.MaxFeePercent, defaultMaxFeePercent)), 100))
	if commission.Sign() > 0 && commission.Cmp(limit) <= 0 {
		terms.PayeeFSPCommission = new(amountOf(inCurrency(commission, terms.TransferAmount.Currency)))
	}
	return terms
}

func wire(a money.Amount) contract.Amount {
	return contract.Amount{Value: a.Decimal(), Currency: string(a.Currency)}
}

// negotiation gets the quote of one transfer.
type negotiation struct {
	*Rail
	op      rail.Operation
	fsp     string
	asked   money.Amount
	validAt time.Time
}

// current returns the first quote for the amount that has not expired. The response is empty if it has not arrived, and the id if no
// round is left. A round begins only after the one before has ended, so every delivery picks the same quote.
func (n negotiation) current() (id string, response quoteResponse) {
	p := n.op.Payment
	for round := range maxRounds {
		id = quoteIDOf(transferIDOf(p.ID, p.Attempt), round)
		var request requestedQuote
		if _, sent := p.Memos.Get(requestMemo(id), &request); sent && request.Amount != n.asked {
			continue
		}
		response, _ = responseTo(p.Memos, id, n.fsp)
		if response.Terms == nil || isValid(response.Terms.Expiration, n.validAt) {
			return id, response
		}
	}
	return "", quoteResponse{}
}

// run returns the terms with Done, and requests them if that is due. wait goes with Pending.
func (n negotiation) run(ctx context.Context) (response quoteResponse, wait time.Duration, result rail.Result) {
	p := n.op.Payment
	id, response := n.current()
	switch {
	case id == "":
		return response, 0, rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the quote has expired"}
	case response.Error != "":
		return response, 0, rejectedWith(response.Error)
	case response.Terms != nil:
		if _, sent := p.Memos.Get(requestMemo(id), nil); !sent { // a crash has lost the memo of the request
			p.Memos.Put(requestMemo(id), requestedQuote{Amount: n.asked})
		}
		return response, 0, rail.Result{State: rail.Done}
	}
	wait, result = awaitedQuote{
		Rail: n.Rail, id: id, amount: n.asked, timeout: orDefault(n.Times.Quote, defaultQuoteTimeout),
		request: func() (delivery, error) { return n.request(ctx, id) },
	}.poll(p)
	return response, wait, result
}

func isValid(expiration string, at time.Time) bool {
	ends, _ := fspiop.ParseDateTime(expiration)
	return ends.Sub(at) >= minValidity
}

// awaitedQuote is a quote of a payee or of a currency provider that has no response yet.
type awaitedQuote struct {
	*Rail
	id      string
	amount  money.Amount
	timeout time.Duration
	request func() (delivery, error)
}

// poll sends the request if that is due. wait goes with Pending.
func (q awaitedQuote) poll(p *rail.Payment) (wait time.Duration, _ rail.Result) {
	request := requestedQuote{Amount: q.amount}
	sentAt, sent := p.Memos.Get(requestMemo(q.id), &request)
	resendAfter := q.quotes.resendAfter(q.timeout, q.Now())
	switch left := resendAfter - p.Now.Sub(sentAt); {
	case sent && left > 0:
		return left, rail.Result{State: rail.Pending}
	case request.Sent >= maxQuoteRequests && !signingOf(q.Participant).Recent:
		reason := reasonOfSilence(p.Memos, fspiop.Quotes, reasonOfSilence(p.Memos, fspiop.FXQuotes, "no quote came in time"))
		return 0, rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: reason}
	}
	what, err := q.request()
	var busy *sdk.Busy
	switch {
	case what == refused:
		return 0, rejectedWith(codeOf(err))
	case errors.As(err, &busy):
		return busy.After, rail.Result{State: rail.Pending}
	case what != accepted: // an outage must not use up the quote's requests
		return 0, resultOf(what, err, "")
	}
	request.Sent++
	p.Memos.Put(requestMemo(q.id), request)
	return resendAfter, rail.Result{State: rail.Pending}
}

// request sends POST /quotes.
func (n negotiation) request(ctx context.Context, id string) (delivery, error) {
	p := n.op.Payment
	if err := n.bindID(ctx, p, id); err != nil {
		return notSent, err
	}
	body, err := n.body(ctx, id)
	if err != nil {
		return notSent, err
	}
	n.quotes.open(id, openQuote{journal: p.Journal, fsp: n.fsp, sentAt: n.Now()})
	return n.send(ctx, message{
		method: http.MethodPost, resource: fspiop.Quotes, version: n.Version, destination: n.fsp, body: body, created: p.AcceptedAt,
	})
}

// openQuotes are the quotes that this node has requested, and the pace at which the scheme responds. Losing them costs a read for each
// response. The zero value has none.
type openQuotes struct {
	mu         sync.Mutex
	byID       map[string]openQuote
	latency    time.Duration
	answeredAt time.Time
}

type openQuote struct {
	journal int64
	fsp     string
	sentAt  time.Time
}

const maxOpenQuotes = 10_000

func (q *openQuotes) open(id string, quote openQuote) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.byID == nil || len(q.byID) >= maxOpenQuotes {
		q.byID = map[string]openQuote{}
	}
	q.byID[id] = quote
}

// take returns an open quote once, if the sender may respond to it.
func (q *openQuotes) take(id, sender string) (openQuote, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	quote, open := q.byID[id]
	if !open || sender != "" && sender != quote.fsp {
		return openQuote{}, false
	}
	delete(q.byID, id)
	return quote, true
}

func (q *openQuotes) answered(sentAt, now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	// A fast institution must not hide a slow one, so the slowest response fades with time.
	q.latency, q.answeredAt = max(now.Sub(sentAt), q.latency-now.Sub(q.answeredAt)), now
}

// resendAfter is how long a request may be unanswered before it is sent again. While the scheme works through a queue, a repeat would
// only lengthen that.
func (q *openQuotes) resendAfter(timeout time.Duration, now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Sub(q.answeredAt) > timeout {
		return timeout
	}
	return max(timeout, 2*q.latency)
}
