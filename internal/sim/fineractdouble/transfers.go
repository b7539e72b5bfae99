package fineractdouble

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// interoperation is the routing code that marks transactions of transfers.
const interoperation = "INTEROPERATION"

// tenantZone is the time zone of Fineract's default tenant.
var tenantZone = time.FixedZone("IST", 5*3600+1800)

// wireAmount is an amount in a request: a number or a decimal string.
type wireAmount struct {
	Amount   json.RawMessage `json:"amount"`
	Currency string          `json:"currency"`
}

func (w wireAmount) parse() (money.Amount, error) {
	text := strings.Trim(string(w.Amount), `"`)
	if whole, places, point := strings.Cut(text, "."); point {
		places = strings.TrimRight(places, "0")
		if text = whole; places != "" {
			text += "." + places
		}
	}
	return money.ParseSigned(text, w.Currency)
}

// interopRequest is what requests, quotes and transfers have in common.
type interopRequest struct {
	transactionCode, transferCode, quoteCode, requestCode string
	accountID, role, note                                 string
	amount                                                wireAmount
	fee, commission                                       wireAmount
}

// parse reads a body. mandatory names the code that this kind of request cannot be without.
func (c *call) parse(mandatory string) (*interopRequest, *answer) {
	r := &interopRequest{}
	no := c.fields(map[string]any{
		"transactionCode": &r.transactionCode, "transferCode": &r.transferCode, "quoteCode": &r.quoteCode, "requestCode": &r.requestCode,
		"accountId": &r.accountID, "amount": &r.amount, "transactionRole": &r.role, "note": &r.note, "fspFee": &r.fee, "fspCommission": &r.commission,
		"transactionType": nil, "geoCode": nil, "expiration": nil, "extensionList": nil, "locale": nil, "dateFormat": nil, "amountType": nil, "fees": nil,
	})
	if no != nil {
		return nil, no
	}
	codes := map[string]string{"transferCode": r.transferCode, "quoteCode": r.quoteCode, "requestCode": r.requestCode}
	for _, field := range [][2]string{{"transactionCode", r.transactionCode}, {mandatory, codes[mandatory]}, {"accountId", r.accountID}} {
		if name := field[0]; field[1] == "" {
			blank := failed(400, "validation.msg.interoperation.transfer."+name+".cannot.be.blank", "The parameter "+name+" is mandatory.", name)
			return nil, &blank
		}
	}
	if r.role == "" {
		r.role = "PAYER"
	}
	return r, nil
}

// account finds and checks the account of a request, with its amount.
func (r *interopRequest) account(b *bank) (*account, money.Amount, *answer) {
	a := b.byExternal(r.accountID)
	if a == nil {
		no := noSavings(r.accountID)
		return nil, money.Amount{}, &no
	}
	if r.amount.Currency == "SLE" { // newer than Fineract's table of currencies
		return nil, money.Amount{}, new(bare(500))
	}
	amount, err := r.amount.parse()
	if err != nil {
		no := failed(400, "validation.msg.interoperation.amount.invalid", err.Error(), "amount")
		return nil, amount, &no
	}
	switch {
	case amount.Currency != a.currency:
		no := failed(403, codeCurrency, "Different currencies", "currency")
		return nil, amount, &no
	case a.closed || a.pending: // a block stops the commit only
		no := failed(403, codeNotAllowed, "Transaction not allowed on account "+r.accountID, "")
		return nil, amount, &no
	}
	return a, amount, nil
}

// total is the amount with the fee and without the commission.
func (r *interopRequest) total(amount money.Amount) (money.Amount, *answer) {
	for _, part := range []struct {
		wireAmount
		sign int64
	}{{r.fee, 1}, {r.commission, -1}} {
		if part.Currency == "" {
			continue
		}
		sum, err := part.parse()
		if err != nil || sum.Currency != amount.Currency {
			no := failed(403, codeCurrency, "Different currencies", "currency")
			return amount, &no
		}
		amount.Minor = max(0, amount.Minor+part.sign*sum.Minor)
	}
	return amount, nil
}

func (s *Server) transfer(c *call) answer {
	r, no := c.parse("transferCode")
	if no != nil {
		return *no
	}
	switch strings.ToUpper(c.URL.Query().Get("action")) {
	case "PREPARE":
		no = s.prepare(c, r)
	case "CREATE":
		no = s.commit(c, r)
	case "RELEASE":
		no = s.release(c, r)
	default:
		return failed(400, "error.msg.unrecognized.action", "The action is not supported", "action")
	}
	if no != nil {
		return *no
	}
	return answer{200, map[string]any{
		"transactionCode": r.transactionCode, "transferCode": r.transferCode, "state": "ACCEPTED", "expiration": nil,
		"completedTimestamp": s.options.Now().In(tenantZone).Format("2006-01-02T15:04:05-0700"),
	}}
}

// prepare holds for a payer. For a payee it does nothing at all: not even the account is looked at.
func (s *Server) prepare(c *call, r *interopRequest) *answer {
	if r.role == "PAYEE" {
		return nil
	}
	a, amount, no := r.account(c.bank)
	if no != nil {
		return no
	}
	total, no := r.total(amount)
	if no != nil {
		return no
	}
	if a.withdrawable().Minor < total.Minor {
		return new(failed(403, codeInsufficient, "Insufficient account balance.", "transactionAmount"))
	}
	if a.find(typeHold, r.transferCode) != nil { // released or not
		no := s.alreadyOnHold(r.transferCode)
		return &no
	}
	c.bank.post(a, &line{
		kind: typeHold, amount: a.product.stored(total), at: s.today(c.bank), routing: interoperation,
		receipt: r.transferCode,
	})
	return nil
}

// commit withdraws from a payer, with the product's fee and after giving up the hold if it is still there, or deposits to a payee.
func (s *Server) commit(c *call, r *interopRequest) *answer {
	a, amount, no := r.account(c.bank)
	if no != nil {
		return no
	}
	kind := typeWithdrawal
	if r.role == "PAYEE" {
		kind = typeDeposit
	}
	if a.find(kind, r.transferCode) != nil {
		no := s.alreadyCommitted(r.transferCode)
		return &no
	}
	if !a.allows(kind == typeWithdrawal) {
		return new(failed(403, blockCodes[a.blocked], "The account is blocked", ""))
	}
	if c.bank.closed {
		return new(accountingClosed())
	}
	if a.product.FixedDeposit {
		verb := map[int]string{typeWithdrawal: "withdraw", typeDeposit: "deposit"}[kind]
		code := "error.msg.fixeddepositaccount.account.trasaction." + verb + ".notallowed"
		return new(failed(503, code, "Not allowed on a fixed deposit", "").under("error.msg.platform.service.unavailable"))
	}
	if kind == typeWithdrawal {
		if no := s.giveUpHold(c, r, a, amount); no != nil {
			return no
		}
	}
	s.postWithCharges(c.bank, a, &line{
		kind: kind, amount: amount, at: s.today(c.bank), routing: interoperation, receipt: r.transferCode, note: r.note, paymentType: 1,
	})
	return nil
}

// postWithCharges posts a transaction, rounded to the product's decimals, and the charges on a withdrawal.
func (s *Server) postWithCharges(b *bank, a *account, l *line) {
	fees := s.productOf(a).feesOn(l, a.lines)
	l.amount = a.product.stored(l.amount)
	b.post(a, l)
	for _, fee := range fees {
		b.post(a, &line{kind: typeFee, amount: fee, at: l.at, charges: l.id})
	}
}

// giveUpHold releases the hold of a transfer that is being committed. One that was released before counts as well: the withdrawal
// goes through if the balance allows it and its fee.
func (s *Server) giveUpHold(c *call, r *interopRequest, a *account, amount money.Amount) *answer {
	total, no := r.total(amount)
	if no != nil {
		return no
	}
	hold := a.find(typeHold, r.transferCode)
	if hold == nil || hold.amount != total {
		no := missing(r.transferCode)
		return &no
	}
	if a.lockedIn(s.today(c.bank)) {
		return new(bare(500)) // Fineract fails while it formats its error message
	}
	debit, freed := amount.Minor, int64(0)
	for _, fee := range s.productOf(a).feesOn(&line{kind: typeWithdrawal, amount: amount, at: s.today(c.bank)}, a.lines) {
		debit += fee.Minor
	}
	if hold.releaseID == 0 {
		freed = hold.amount.Minor
	}
	if a.withdrawable().Minor+freed < total.Minor || !a.covers(debit, freed) {
		return new(failed(403, codeInsufficient, "Insufficient account balance.", "transactionAmount"))
	}
	s.releaseHold(c, a, hold)
	return nil
}

func (s *Server) releaseHold(c *call, a *account, hold *line) {
	if hold.releaseID == 0 {
		hold.releaseID = c.bank.post(a, &line{
			kind: typeRelease, amount: hold.amount, at: s.today(c.bank), routing: hold.routing,
			receipt: hold.receipt,
		}).id
	}
}

// release gives a hold back. Never held, released and committed are one answer.
func (s *Server) release(c *call, r *interopRequest) *answer {
	a, _, no := r.account(c.bank)
	if no != nil {
		return no
	}
	hold := a.find(typeHold, r.transferCode)
	if hold == nil || hold.releaseID != 0 {
		no := missing(r.transferCode)
		return &no
	}
	s.releaseHold(c, a, hold)
	return nil
}

func (s *Server) createQuote(c *call) answer {
	r, no := c.parse("quoteCode")
	if no != nil {
		return *no
	}
	a, amount, no := r.account(c.bank)
	if no != nil {
		return *no
	}
	var fee int64
	if r.role == "PAYER" {
		fee = s.productOf(a).quoted(amount)
		if a.withdrawable().Minor-amount.Minor < (fee+basisPoints-1)/basisPoints {
			return insufficient()
		}
	}
	return answer{200, map[string]any{
		"transactionCode": r.transactionCode, "quoteCode": r.quoteCode, "state": "ACCEPTED", "fspCommission": nil,
		"fspFee": map[string]any{"amount": fraction(fee, basisPoints*minorUnits(a.currency)), "currency": a.currency},
	}}
}

// createRequest checks and stores nothing.
func (s *Server) createRequest(c *call) answer {
	r, no := c.parse("requestCode")
	if no != nil {
		return *no
	}
	if _, _, no := r.account(c.bank); no != nil {
		return *no
	}
	return answer{200, map[string]any{"transactionCode": r.transactionCode, "requestCode": r.requestCode, "state": "ACCEPTED"}}
}

// showRequest is REJECTED whatever was requested: nothing is stored.
func (s *Server) showRequest(c *call) answer {
	return answer{200, map[string]any{"transactionCode": c.PathValue("transaction"), "requestCode": c.PathValue("request"), "state": "REJECTED"}}
}
