package mojaloop

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

const (
	memoProvider           = "provider"
	defaultExchangeTimeout = 5 * time.Second
	defaultAgreeTime       = 5 * time.Minute
)

// conversion buys the amount of one transfer from a provider.
type conversion struct {
	*Rail
	op rail.Operation
	// validAt is when the rate must still be valid.
	validAt time.Time
}

func converts(op rail.Operation) bool { return op.Payment.Target.Currency != "" }

// rate is a provider's response to one round of a conversion. It has terms, the code of an error, or neither while it is awaited.
type rate struct {
	quoteResponse
	provider, requestID, conversionID string
}

// cost returns zero if the provider's amount is none that an account can be debited with.
func (r rate) cost() money.Amount {
	source := r.Rate.ConversionTerms.SourceAmount
	cost, _ := money.Parse(source.Amount, source.Currency)
	return cost
}

func (c conversion) transferID() string { return transferIDOf(c.op.Payment.ID, c.op.Payment.Attempt) }

func (c conversion) timeout() time.Duration {
	return orDefault(c.Times.Exchange, defaultExchangeTimeout)
}

// currentRate returns the first rate that has not expired, so every delivery picks the same one. It is empty if no round is left.
func (c conversion) currentRate() (r rate) {
	memos := c.op.Payment.Memos
	memos.Get(memoProvider, &r.provider)
	for round := range maxRounds {
		r.requestID, r.conversionID = quoteIDOf(c.transferID(), maxRounds+round), quoteIDOf(c.transferID(), 2*maxRounds+round)
		r.quoteResponse, _ = responseTo(memos, r.requestID, r.provider)
		if r.Rate == nil || isValid(r.Rate.ConversionTerms.Expiration, c.validAt) {
			return r
		}
	}
	return rate{}
}

// price returns the cost with Done, and requests a rate if that is due. wait goes with Pending.
func (c conversion) price(ctx context.Context) (cost money.Amount, wait time.Duration, result rail.Result) {
	if result := c.findProvider(ctx); result.State != rail.Done {
		return cost, 0, result
	}
	p, r := c.op.Payment, c.currentRate()
	switch {
	case r.requestID == "":
		return cost, 0, rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the rate has expired"}
	case r.Error != "":
		return cost, 0, rejectedWith(r.Error)
	case r.Rate == nil:
		request := func() (delivery, error) { return c.requestRate(ctx, r) }
		wait, result = awaitedQuote{Rail: c.Rail, id: r.requestID, amount: p.Target, timeout: c.timeout(), request: request}.poll(p)
		return cost, wait, result
	case r.Rate.ConversionTerms.TargetAmount != fxMoney(wire(p.Target)),
		r.cost().Currency != c.op.Amount.Currency, !r.cost().IsPositive():
		return cost, 0, rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the rate is about another amount"}
	}
	return r.cost(), 0, rail.Result{State: rail.Done}
}

// findProvider chooses the provider once for each payment: a configured one, or else the first that the scheme lists.
func (c conversion) findProvider(ctx context.Context) rail.Result {
	p := c.op.Payment
	if _, known := p.Memos.Get(memoProvider, nil); known {
		return rail.Result{State: rail.Done}
	}
	source, target := string(c.op.Amount.Currency), string(p.Target.Currency)
	provider := c.FXProviderFor(source, target)
	if provider == "" {
		key := "FXP/" + source + "/" + target
		m := message{method: http.MethodGet, resource: fspiop.Services, version: fspiop.V2_0, path: "/" + key}
		listed, result := lookUp(ctx, c.Rail, lookup{message: m, key: key, subject: "a currency provider", timeout: c.timeout()}, p.Now)
		if result.State != rail.Done && result.State != rail.Rejected {
			return result
		}
		provider = listed.FSP
	}
	if provider == "" {
		reason := "the switch lists no currency provider, and mojaloop.fxProviders has none for " + source + " and " + target
		return rail.Result{State: rail.Rejected, Code: contract.CodeCurrencyMismatch, Reason: reason}
	}
	p.Memos.Put(memoProvider, provider)
	return rail.Result{State: rail.Done}
}

// requestRate sends POST /fxQuotes. Its expiration advances in steps of the whole validity, so that a resend has the same body.
func (c conversion) requestRate(ctx context.Context, r rate) (delivery, error) {
	p := c.op.Payment
	if err := c.bindID(ctx, p, r.requestID); err != nil {
		return notSent, err
	}
	validity := max(cmp.Or(time.Duration(c.Times.Agree), defaultAgreeTime), time.Minute)
	expiration := p.AcceptedAt.Add(p.Now.Sub(p.AcceptedAt).Round(validity) + validity)
	return c.send(ctx, message{
		method: http.MethodPost, resource: fspiop.FXQuotes, version: fspiop.V2_0, destination: r.provider, created: p.AcceptedAt,
		body: fspiop.FXQuotesPost{ConversionRequestID: r.requestID, ConversionTerms: fspiop.FXTerms{
			ConversionID: r.conversionID, DeterminingTransferID: c.transferID(), InitiatingFSP: c.FSPID, CounterPartyFSP: r.provider,
			AmountType: receive, SourceAmount: fspiop.FXMoney{Currency: string(c.op.Amount.Currency)}, TargetAmount: fxMoney(wire(p.Target)),
			Expiration: fspiop.FormatDateTime(expiration),
		}},
	})
}

// FXProvider is a participant that converts currencies.
type FXProvider struct {
	FSPID string
	// Currencies are those that it converts between; empty is all.
	Currencies []string
}

// FXProviderFor returns the fspId of the first configured provider that converts between two currencies, or "" if there is none.
func (p *Participant) FXProviderFor(source, target string) string {
	for _, provider := range p.FXProviders {
		both := slices.Contains(provider.Currencies, source) && slices.Contains(provider.Currencies, target)
		if both || len(provider.Currencies) == 0 {
			return provider.FSPID
		}
	}
	return ""
}

func fxMoney(a contract.Amount) fspiop.FXMoney { return fspiop.FXMoney(amountOf(a)) }
