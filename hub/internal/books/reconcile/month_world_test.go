package reconcile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

func usd(cents int64) money.Amount { return money.Amount{Minor: cents, Currency: "USD"} }

// business runs payments through the model of the hub, exports their journals into a real store, and keeps what each place did.
type business struct {
	*cluster
	t        *testing.T
	books    map[string]*world
	rails    map[string]*provider
	payments int64
	// receipts replace the usual ones, by the key of a payment that has not begun.
	receipts map[int64]string
}

// provider has a rail's rows since its last statement, and its balance before them.
type provider struct {
	balance int64
	rows    []providerRow
}

type providerRow struct {
	reference string
	cents     int64
	// kind is empty for a payment, or else charge, sweep or reversal.
	kind string
}

// journaled is a payment with the entries that the store does not have yet.
type journaled struct {
	model.Payment
	key     int64
	entries []sdk.JournalEntry
	// lost is a leg whose account system confirms it and posts nothing.
	lost string
	// receipt replaces the usual one.
	receipt string
}

func (p *journaled) append(kind, name string, variables any) {
	text, _ := json.Marshal(variables)
	e := sdk.JournalEntry{Sequence: p.History.Length + 1, At: time.Now(), Kind: kind, Name: name, Variables: text}
	p.entries = append(p.entries, e)
	p.Apply(model.Entry{Sequence: e.Sequence, At: e.At.UnixMilli(), Kind: kind, Name: name, Variables: text})
}

// leg returns a leg at tenant/account or tenant/rail. Negative cents are a debit.
func (b *business) leg(id, place string, cents int64) model.Leg {
	tenant, account, _ := strings.Cut(place, "/")
	l := model.Leg{ID: id, Role: model.Role(id), Side: model.Credit, Amount: usd(max(cents, -cents)), Account: account}
	l.Tenant = tenant
	if cents < 0 {
		l.Side = model.Debit
	}
	if b.rails[account] != nil {
		l.Rail, l.Account, l.Party = account, "", contract.Party{Type: "MSISDN", ID: "254700000111"}
	}
	return l
}

// begin starts a payment of green, and runs it until the payer's money is held or collected.
func (b *business) begin(refundOf string, legs ...model.Leg) *journaled {
	b.payments++
	p := &journaled{key: b.payments, receipt: b.receipts[b.payments]}
	terms := model.Terms{
		TransactionID: fmt.Sprintf("pay-%05d", b.payments), Tenant: "green", Amount: model.Wire(legs[1].Amount), Legs: legs, RefundOf: refundOf,
	}
	if !legs[1].OnRail() {
		terms.PayeeTenant = legs[1].Tenant
	}
	if id, taken := terms.TransactionID, legs[0].Amount; legs[0].Role == model.RoleSuspense { // Each assignment has its reservation.
		parts := map[string]int64{model.PayerLeg: taken.Minor, model.PayeeLeg: taken.Minor}
		terms.Refund = &model.Refund{TransactionID: id, TransferID: id, Tenant: "green", Amount: taken, Parts: parts}
	}
	p.append(record.JournalClient, model.EntryTerms, terms)
	b.step(p, contract.StepPrepare, model.FoundDone)
	b.step(p, contract.StepReserve, model.FoundDone)
	return p
}

// end delivers a payment or has that rejected, and ends its flow.
func (b *business) end(p *journaled, delivery model.Finding) {
	b.t.Helper()
	b.step(p, contract.StepDeliver, delivery)
	last := contract.StepBook
	if delivery == model.FoundRejected {
		last = contract.StepRelease
	}
	for range 3 { // further legs follow the booking
		b.step(p, last, model.FoundDone)
	}
	p.append(record.JournalEnd, "", struct{}{})
	if status := p.Status(); !status.State.Final() {
		b.t.Fatalf("payment %s is %+v", p.Terms.TransactionID, status)
	}
	b.save(p)
}

func (b *business) save(p *journaled) {
	b.t.Helper()
	must(b.t, b.export(b.t.Context(), map[int64]*ops.PaymentChange{p.key: {Journal: p.entries, ChangedAt: time.Now().UnixMilli()}}))
	p.entries = nil
}

// step delivers a step, and reports the same finding for each of its operations.
func (b *business) step(p *journaled, step contract.Step, finding model.Finding) {
	p.append(record.JournalStep, string(step), struct{}{})
	report := model.Report{Step: p.History.Length}
	if step == contract.StepPrepare {
		report.Lookup = &model.Lookup{Version: p.Draft.Version, Legs: map[string]model.LookedUpLeg{}}
		for _, l := range p.Legs {
			report.Lookup.Legs[l.ID] = model.LookedUpLeg{Account: l.Account}
		}
	}
	for _, o := range p.Operations {
		if !o.Unresolved() {
			continue
		}
		result := model.Result{Reference: o.Reference, Finding: finding}
		if finding == model.FoundDone {
			result.ProviderReference = b.execute(p, o)
		}
		report.Results = append(report.Results, result)
	}
	p.append(record.JournalReport, "", report)
}

func receiptOf(p *journaled) string { return cmp.Or(p.receipt, fmt.Sprintf("RCP%07d", p.key)) }

// execute makes an operation's posting or statement row, and returns the place's reference.
func (b *business) execute(p *journaled, o *model.Operation) string {
	l := p.Leg(o.Leg)
	cents := l.Amount.Minor
	if o.Kind == model.Book || o.Kind == model.Payout {
		cents = -cents
	}
	switch {
	case l.OnRail():
		b.rails[l.Rail].rows = append(b.rails[l.Rail].rows, providerRow{receiptOf(p), cents, ""})
		return receiptOf(p)
	case (o.Kind == model.Book || o.Kind == model.Post) && l.ID != p.lost:
		books := b.books[l.Tenant]
		books.postings = append(books.postings, ams.Posting{
			ID: fmt.Sprint(len(books.postings)), Reference: ams.Reference(o.Reference), Operation: ams.Operation(o.Kind),
			Account: ams.Account(l.Account), Amount: usd(cents), At: time.Now(),
		})
	}
	return ""
}

// statementFormat writes the rows of a provider. row gets the amount without its sign, and the balance after it.
type statementFormat struct {
	head func(opening, closing string) string
	row  func(r providerRow, amount, balance string) string
	foot func(closing string) string
}

// pick returns one of two texts for money out and money in.
func (r providerRow) pick(out, in string) string {
	if r.cents < 0 {
		return out
	}
	return in
}

func fixed(text string) func(string, string) string {
	return func(string, string) string { return text }
}

var descriptions = map[string]string{"": "Instant payment", "charge": "Transaction fee", "sweep": "Sweep", "reversal": "Reversal"}

func camtFormat(message, report string, balances bool) statementFormat {
	return statementFormat{
		head: func(opening, closing string) string {
			head := "<Document><" + message + "><" + report + ">\n"
			for _, b := range [][2]string{{"OPBD", opening}, {"CLBD", closing}} {
				if balances {
					head += `<Bal><Tp><CdOrPrtry><Cd>` + b[0] + `</Cd></CdOrPrtry></Tp><Amt Ccy="USD">` + b[1] +
						"</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>\n"
				}
			}
			return head
		},
		row: func(r providerRow, amount, _ string) string {
			return fmt.Sprintf(`<Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>BOOK</Sts>`+
				`<BkTxCd><Domn><Fmly><SubFmlyCd>%s</SubFmlyCd>`+
				`</Fmly></Domn></BkTxCd><NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs></TxDtls></NtryDtls></Ntry>`,
				amount, r.pick("DBIT", "CRDT"), map[string]string{"charge": "CHRG", "sweep": "SWEP", "reversal": "RRTN"}[r.kind], r.reference)
		},
		foot: func(string) string { return "</" + report + "></" + message + "></Document>" },
	}
}

var statementFormats = map[string]statementFormat{
	"mpesa": {
		head: func(opening, closing string) string {
			return "Opening Balance:," + opening + ",Closing Balance:," + closing +
				"\n\nReceipt No.,Transaction Status,Paid In,Withdrawn,Balance,Reason Type,Linked Transaction ID,Currency\n"
		},
		row: func(r providerRow, amount, balance string) string {
			receipt, linked := r.reference, ""
			if r.kind == "reversal" {
				receipt, linked = "X"+r.reference, r.reference
			}
			reason := map[string]string{
				"": "Pay Bill", "charge": "Pay Bill Charge", "sweep": "Organization Settle To Bank", "reversal": "Pay Bill Reversal",
			}
			return strings.Join([]string{receipt, "Completed", r.pick(",-"+amount, amount+","), balance, reason[r.kind], linked, "USD"}, ",")
		},
	},
	"camt.053": camtFormat("BkToCstmrStmt", "Stmt", true),
	"camt.054": camtFormat("BkToCstmrDbtCdtNtfctn", "Ntfctn", false),
	"mt940": {
		head: func(opening, _ string) string {
			return ":20:S\n:25:1\n:60F:C000101USD" + strings.Replace(opening, ".", ",", 1) + "\n"
		},
		row: func(r providerRow, amount, _ string) string {
			code := map[string]string{"": "NTRF", "charge": "NCHG", "sweep": "NCMS", "reversal": "NRTI"}[r.kind]
			return ":61:000101" + r.pick("D", "C") + strings.Replace(amount, ".", ",", 1) + code + r.reference
		},
		foot: func(closing string) string { return ":62F:C000101USD" + strings.Replace(closing, ".", ",", 1) },
	},
	"debit and credit": {
		head: fixed("Reference,Type,Debit,Credit,Balance,Currency\n"),
		row: func(r providerRow, amount, balance string) string {
			return strings.Join([]string{r.reference, descriptions[r.kind], r.pick(amount+",", ","+amount), balance, "USD"}, ",")
		},
	},
	"Dr/Cr": {
		head: fixed("Reference;Type;Amount;Dr/Cr;Currency\n"),
		row: func(r providerRow, amount, _ string) string {
			return strings.Join([]string{r.reference, descriptions[r.kind], strings.Replace(amount, ".", ",", 1), r.pick("DR", "CR"), "USD"}, ";")
		},
	},
	"mojaloop settlement": {
		head: fixed("Transfer ID,Received Amount,Sent Amount,Currency\nUSD,,,\n"),
		row: func(r providerRow, amount, _ string) string {
			return r.reference + "," + r.pick(","+amount+"00", "-"+amount+"00,") + ",USD"
		},
	},
	"mojaloop reconciliation": {
		head: fixed("senderDFSPId,receiverDFSPId,hubTxnID,senderCountryCurrencyCode,reconciliationAmount,status\n" +
			"pink,green,gone,USD,5,INVALID\n"),
		row: func(r providerRow, amount, _ string) string {
			return r.pick("green,pink,", "pink,green,") + r.reference + ",USD," + amount + "00,COMMITTED"
		},
	},
}

// statement takes the provider's rows. slip is added to the closing balance.
func (p *provider) statement(format string, slip int64) string {
	f, opening := statementFormats[format], p.balance
	var text strings.Builder
	for _, r := range p.rows {
		p.balance += r.cents
		text.WriteString(f.row(r, usd(max(r.cents, -r.cents)).Decimal(), usd(p.balance).Decimal()) + "\n")
	}
	closing := usd(p.balance + slip).Decimal()
	if f.foot != nil {
		text.WriteString(f.foot(closing))
	}
	p.rows = nil
	return f.head(usd(opening).Decimal(), closing) + text.String()
}
