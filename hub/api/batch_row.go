package api

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

// Bounds of a batch. Mistakes beyond the most that are listed are counted, until reading stops at maxCounted.
const (
	maxRows     = 200_000
	maxMistakes = 100
	maxCounted  = 10_000
	maxLeftOut  = 500 // rows of zero that are listed
)

// batchFields are the fields of a row, as text; in csvNames and rawNames they hold what the fields are called.
type batchFields struct {
	ID, RequestID, Mode, PayerType, Payer, PayeeType, Payee, PayeeFSP, Amount, Currency, Note string

	BankCode, PayerName, PayeeName string
}

// batchFieldList gives each field of a row, except the names.
var batchFieldList = []func(*batchFields) *string{
	func(f *batchFields) *string { return &f.ID },
	func(f *batchFields) *string { return &f.RequestID },
	func(f *batchFields) *string { return &f.Mode },
	func(f *batchFields) *string { return &f.PayerType },
	func(f *batchFields) *string { return &f.Payer },
	func(f *batchFields) *string { return &f.PayeeType },
	func(f *batchFields) *string { return &f.Payee },
	func(f *batchFields) *string { return &f.PayeeFSP },
	func(f *batchFields) *string { return &f.Amount },
	func(f *batchFields) *string { return &f.Currency },
	func(f *batchFields) *string { return &f.Note },
	func(f *batchFields) *string { return &f.BankCode },
}

// The ways to pay that a row may name.
var paymentModes = map[string]string{tenant.SchemeLocal: "closedloop", tenant.SchemeMojaloop: "mojaloop"}

// batchRows checks the rows of a file one by one, and gathers those that are good.
type batchRows struct {
	tenants *tenant.Directory
	caller  tenant.Tenant
	payee   string // whose customers are paid when a row does not say
	// required may be nil. stored is set to read a file as data format 3 did: without names, and with the routes of that time.
	required rowCheck
	stored   storedRows
	// skipZero leaves out the rows whose amount is zero.
	skipZero bool

	rows     batch.Rows
	sums     map[string]money.Amount
	onRails  map[railCurrency]int64
	seen     map[string]string // where each request id is
	mistakes violations
	count    int // of mistakes, the listed ones included
	warnings []string
	zeroRows int
	leftOut  []batch.LeftOutRow
	// columnsKnown is true once the header of a sheet is accepted.
	columnsKnown bool
}

func newBatchRows(tenants *tenant.Directory, caller tenant.Tenant, payee string) *batchRows {
	return &batchRows{
		tenants: tenants, caller: caller, payee: payee, sums: map[string]money.Amount{}, seen: map[string]string{},
		onRails: map[railCurrency]int64{},
	}
}

func (b *batchRows) add(code, field, format string, args ...any) {
	if b.count++; b.count <= maxMistakes {
		b.mistakes.add(code, field, format, args...)
	}
}

// warn notes, once, something that does not stop the batch.
func (b *batchRows) warn(text string) {
	if !slices.Contains(b.warnings, text) {
		b.warnings = append(b.warnings, text)
	}
}

// full reports that reading more rows is pointless: the file is rejected for its size or its mistakes.
func (b *batchRows) full() bool { return b.rows.Count() > maxRows || b.count > maxCounted }

// addAll notes the mistakes of one row.
func (b *batchRows) addAll(where string, all violations) {
	for _, x := range all {
		if b.count++; b.count <= maxMistakes {
			x.field, x.Description = where+", "+x.field, where+", "+x.Description
			b.mistakes = append(b.mistakes, x)
		}
	}
}

// row checks a row, and keeps it when it is good. where says where it stands, names what its fields are called there.
func (b *batchRows) row(where string, names *batchFields, f batchFields) contract.BatchRow {
	if b.leavesOut(f) {
		if b.zeroRows++; b.zeroRows <= maxLeftOut {
			b.leftOut = append(b.leftOut, batch.LeftOutRow{Where: where, PayeeID: clip(f.Payee), PayeeName: clip(f.PayeeName)})
		}
		return contract.BatchRow{}
	}
	var v violations
	if f.RequestID == "" {
		f.RequestID = f.ID
	}
	b.unique(&v, where, names.RequestID, f.RequestID)
	payer := batchParty(&v, names.PayerType, f.PayerType, names.Payer, f.Payer)
	payee := batchParty(&v, names.PayeeType, f.PayeeType, names.Payee, f.Payee)
	institution, rail := b.route(&v, names, f, payee)
	payee.FSP = rail
	if institution == b.caller.ID && intake.SameParty(payer, payee) && payer.ID != "" {
		v.add(codeSameParties, names.Payee, "is the payer")
	}
	amount := contract.Amount{Value: f.Amount, Currency: strings.ToUpper(f.Currency)}
	before := len(v)
	validateMoney(&v, names.Amount, names.Currency, amount)
	if len(v) == before {
		b.sum(&v, names.Amount, amount)
	}
	text(&v, names.Note, f.Note, 256)
	row := contract.BatchRow{
		RequestID: f.RequestID, Payer: payer, Payee: payee, PayeeTenant: institution, Amount: amount, Note: f.Note, BankCode: f.BankCode,
	}
	row.NamesDefault = b.stored[f.RequestID].NamesDefault
	if b.stored == nil {
		row.PayerName, row.PayeeName = f.PayerName, f.PayeeName
		named := f.PayeeFSP != "" || b.payee != ""
		row.NamesDefault = named && b.caller.Scheme == tenant.SchemeMojaloop && institution == b.caller.DefaultPayee
	}
	b.checkParties(&v, names, row)
	if len(v) > 0 {
		b.addAll(where, v)
		return row
	}
	b.countOnRail(institution, amount)
	if b.count == 0 { // else nothing of the file is paid
		b.rows.Add(row)
	}
	return row
}

var zeroAmount = regexp.MustCompile(`^0+(\.0+)?$`)

func (b *batchRows) leavesOut(f batchFields) bool {
	return b.skipZero && zeroAmount.MatchString(f.Amount)
}

// clip shortens a value that was not validated.
func clip(value string) string { return fmt.Sprintf("%.64s", oneLine(value)) }

// notes returns what an approver should know about the reading of the file, or nil.
func (b *batchRows) notes() *batch.Notes {
	if len(b.warnings) == 0 && b.zeroRows == 0 {
		return nil
	}
	return &batch.Notes{Warnings: b.warnings, ZeroRows: b.zeroRows, LeftOut: b.leftOut}
}

// route returns the institution or rail that pays a row, and the rail again if the row names it. Only such a row has the payee's fspId,
// so it stays a payout whatever becomes of the configuration.
func (b *batchRows) route(v *violations, names *batchFields, f batchFields, payee contract.Party) (institution, rail string) {
	if b.stored != nil {
		return b.stored.route(f, b.payee)
	}
	if f.PayeeFSP == "" && b.caller.HasRail(f.Mode) {
		f.PayeeFSP = f.Mode
	}
	if f.PayeeFSP == "" {
		f.PayeeFSP = b.payee
	}
	onRail := b.caller.HasRail(f.PayeeFSP)
	if !onRail {
		b.checkMode(v, names, f, payee)
	}
	if onRail && f.Mode != "" && !strings.EqualFold(f.Mode, f.PayeeFSP) {
		v.add(codeFormat, names.Mode, "must be %s, or empty: the row is paid on that rail", f.PayeeFSP)
	}
	if onRail {
		return f.PayeeFSP, f.PayeeFSP
	}
	if route, routed := b.caller.RouteFor(payee, strings.ToUpper(f.Currency)); routed && f.PayeeFSP == "" && f.Mode == "" {
		return route.Rails[0], ""
	}
	found, err := b.tenants.Payee(b.caller, f.PayeeFSP)
	if err != nil {
		v.add(codePayeeFSP, names.PayeeFSP, "does not name an institution that can be paid from here")
	}
	return found.ID, ""
}

// unique demands an id that no row before has. Two rows with the same payee and amount are two payments.
func (b *batchRows) unique(v *violations, where, name, id string) {
	before := len(*v)
	if id == "" {
		v.add(codeMissing, name, "is missing: it is the caller's own id of the payment")
	}
	text(v, name, id, maxHeader)
	if len(*v) > before {
		return
	}
	if first, twice := b.seen[id]; twice {
		v.add(codeExists, name, "is that of %s: each payment of a file needs a unique id", first)
		return
	}
	b.seen[id] = where
}

// sum adds an amount to those in its currency, exactly.
func (b *batchRows) sum(v *violations, name string, a contract.Amount) {
	amount, err := money.Parse(a.Value, a.Currency)
	if so, there := b.sums[a.Currency]; there && err == nil {
		amount, err = so.Add(amount)
	}
	if err != nil {
		v.add(codeFormat, name, "is too large: the amounts of a batch must not overflow their total")
		return
	}
	b.sums[a.Currency] = amount
}

// amounts are the sums, in the order of currencies.
func (b *batchRows) amounts() (all []money.Amount) {
	for _, amount := range b.sums {
		all = append(all, amount)
	}
	slices.SortFunc(all, func(a, b money.Amount) int { return strings.Compare(string(a.Currency), string(b.Currency)) })
	return all
}

// problem lists what is wrong with the file, nil when it can be paid.
func (b *batchRows) problem() *Problem {
	switch n := b.rows.Count(); {
	case b.count == 0 && n == 0:
		return problem(http.StatusBadRequest, codeMissing, "the file has no payments").at("data")
	case b.count == 0 && n > maxRows:
		return problem(http.StatusRequestEntityTooLarge, codeFormat, fmt.Sprintf("the file has more than %d payments: send them as several batches", maxRows))
	}
	p := b.mistakes.problem()
	if p != nil && b.count > maxMistakes {
		rest := fmt.Sprintf("the file has %d more errors", b.count-maxMistakes)
		if b.full() {
			rest += ", and was not read to its end"
		}
		p.Errors = append(p.Errors, Violation{categories[codeFormat], codeFormat, rest})
	}
	return p
}

// partyType is the type of a party, by its name here, or by that of the GSMA, in any letters.
func partyType(name string) string {
	if upper := strings.ToUpper(strings.ReplaceAll(name, " ", "_")); slices.Contains(partyTypes, upper) {
		return upper
	}
	if kind := gsmaKinds[strings.ToLower(name)]; kind != "" {
		return kind
	}
	if foldName(name) == "accountnumber" {
		return "ACCOUNT_ID"
	}
	return name
}
