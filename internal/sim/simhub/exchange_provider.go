package simhub

import (
	"fmt"
	"math/big"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract/money"
)

// PeerRate is a rate at which a simulated DFSP exchanges currencies: Rate of Target for one of Source, a decimal.
type PeerRate struct {
	Source string `json:"source"`
	Target string `json:"target"`
	Rate   string `json:"rate"`
}

// rateGiven are terms of an exchange that a simulated provider gave.
type rateGiven struct {
	answer     fspiop.FXQuotesPut
	fulfilment string
}

func (r PeerRate) check() error {
	rate, ok := new(big.Rat).SetString(r.Rate)
	_, err := money.ParseCurrency(r.Source)
	_, err2 := money.ParseCurrency(r.Target)
	if !ok || rate.Sign() <= 0 || err != nil || err2 != nil {
		return fmt.Errorf("%+v is not a rate such as {source: USD, target: KES, rate: \"129.5\"}", r)
	}
	return nil
}

// rateAsked says what an amount in the target currency costs.
func (p *Peer) rateAsked(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeFXQuotesPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	uri, terms := "/fxQuotes/"+body.ConversionRequestID, body.ConversionTerms
	given := p.rates[terms.ConversionID]
	if given == nil {
		if given, problem = p.rateFor(now, body); problem != nil {
			p.fail(now, in, uri, problem)
			return nil
		}
		p.rates[terms.ConversionID] = given
	}
	p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), given.answer)
	return nil
}

func (p *Peer) rateFor(now time.Time, body fspiop.FXQuotesPost) (*rateGiven, *fspiop.Error) {
	terms := body.ConversionTerms
	for _, r := range p.options.Rates {
		if r.Source != terms.SourceAmount.Currency || r.Target != terms.TargetAmount.Currency {
			continue
		}
		target, err := money.Parse(terms.TargetAmount.Amount, terms.TargetAmount.Currency)
		if err != nil {
			return nil, fspiop.NewError(fspiop.CodeValidation, "targetAmount: "+err.Error())
		}
		source := wire(cost(target, r))
		terms.SourceAmount.Amount = source.Amount
		if asked, ok := fspiop.ParseDateTime(terms.Expiration); !ok || asked.After(now.Add(quoteLife)) {
			terms.Expiration = fspiop.FormatDateTime(now.Add(quoteLife))
		}
		tx, err := ilp.NewTransaction(fspiop.FXQuotesPost{ConversionRequestID: body.ConversionRequestID, ConversionTerms: terms})
		if err != nil {
			return nil, fspiop.NewError(fspiop.CodeValidation, err.Error())
		}
		sealed, err := ilp.Build(ilp.V1, p.secret, tx)
		if err != nil {
			return nil, fspiop.NewError(fspiop.CodeValidation, err.Error())
		}
		return &rateGiven{fspiop.FXQuotesPut{Condition: sealed.Condition, ConversionTerms: terms}, sealed.Fulfilment}, nil
	}
	return nil, fspiop.NewError(fspiop.CodePayeeCurrencyUnsupported, "")
}

// cost is what an amount costs at a rate, rounded up to a whole minor unit.
func cost(target money.Amount, r PeerRate) money.Amount {
	rate, _ := new(big.Rat).SetString(r.Rate) // checked before
	price, _ := new(big.Rat).SetString(target.Decimal())
	places, _ := money.Currency(r.Source).Scale()
	price.Quo(price, rate).Mul(price, new(big.Rat).SetInt(new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(places)), nil)))
	minor, rest := new(big.Int).QuoRem(price.Num(), price.Denom(), new(big.Int))
	if rest.Sign() > 0 {
		minor.Add(minor, big.NewInt(1))
	}
	return money.Amount{Minor: minor.Int64(), Currency: money.Currency(r.Source)}
}

// exchangeAsked reserves an exchange on the terms that were given.
func (p *Peer) exchangeAsked(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeFXTransfersPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	uri, given := "/fxTransfers/"+body.CommitRequestID, p.rates[body.CommitRequestID]
	if given == nil || given.answer.Condition != body.Condition || given.answer.ConversionTerms.SourceAmount != body.SourceAmount ||
		given.answer.ConversionTerms.TargetAmount != body.TargetAmount {
		p.fail(now, in, uri, fspiop.NewError(fspiop.CodeQuoteNotFound, ""))
		return nil
	}
	if ends, _ := fspiop.ParseDateTime(given.answer.ConversionTerms.Expiration); !ends.After(now) {
		p.fail(now, in, uri, fspiop.NewError(fspiop.CodeQuoteExpired, ""))
		return nil
	}
	p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), fspiop.FXTransfersPut{ConversionState: fspiop.StateReserved, Fulfilment: given.fulfilment})
	return nil
}
