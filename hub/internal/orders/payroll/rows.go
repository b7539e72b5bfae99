package payroll

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/partyid"
	"github.com/payhub/payhub/internal/payment/public"
)

// Bounds of a batch. Validation errors beyond maxViolations are only counted, and reading stops at maxCounted.
const (
	maxRows       = 200_000
	maxViolations = 100
	maxCounted    = 10_000
	maxRequestID  = 128 // bytes
	maxLeftOut    = 500 // rows of zero that are listed
)

// rowFields are the fields of a row, as text; in csvNames and jsonNames they hold what the fields are called.
type rowFields struct {
	ID, RequestID, Mode, PayerType, Payer, PayeeType, Payee, PayeeFSP, Amount, Currency, Note string

	BankCode, PayerName, PayeeName string
	Address                        contract.Address
}

// rowFieldList gives each field of a row, except the names.
var rowFieldList = []func(*rowFields) *string{
	func(f *rowFields) *string { return &f.ID },
	func(f *rowFields) *string { return &f.RequestID },
	func(f *rowFields) *string { return &f.Mode },
	func(f *rowFields) *string { return &f.PayerType },
	func(f *rowFields) *string { return &f.Payer },
	func(f *rowFields) *string { return &f.PayeeType },
	func(f *rowFields) *string { return &f.Payee },
	func(f *rowFields) *string { return &f.PayeeFSP },
	func(f *rowFields) *string { return &f.Amount },
	func(f *rowFields) *string { return &f.Currency },
	func(f *rowFields) *string { return &f.Note },
	func(f *rowFields) *string { return &f.BankCode },
	func(f *rowFields) *string { return &f.Address.Street },
	func(f *rowFields) *string { return &f.Address.Building },
	func(f *rowFields) *string { return &f.Address.PostCode },
	func(f *rowFields) *string { return &f.Address.Town },
	func(f *rowFields) *string { return &f.Address.Region },
	func(f *rowFields) *string { return &f.Address.Country },
}

// The ways to pay that a row may name.
var paymentModes = map[string]string{tenant.SchemeLocal: "closedloop", tenant.SchemeMojaloop: "mojaloop"}

// rowList validates the rows of a file one by one, and collects the valid ones.
type rowList struct {
	tenants *tenant.Directory
	owner   tenant.Tenant
	payee   string // the payee's institution for a row that names none
	// required may be nil. stored is set to read a file as data format 3 did: without names, and with the routes of that time.
	required rowCheck
	stored   storedRows
	// skipZero leaves out the rows whose amount is zero.
	skipZero   bool
	resolution resolution
	// accounts are as in [Request]. forbidden is the first row whose payer is not among them.
	accounts  []string
	forbidden *ForbiddenError

	rows       batch.Rows
	sums       map[string]money.Amount
	onRails    map[railCurrency]int64
	seen       map[string]string // where each request id is
	violations violations
	errorCount int // includes those that are not listed
	warnings   []string
	zeroRows   int
	leftOut    []batch.LeftOutRow
	// columnsKnown is true once the header of a sheet is accepted.
	columnsKnown bool
}

func newRowList(tenants *tenant.Directory, owner tenant.Tenant, payee string) *rowList {
	return &rowList{
		tenants: tenants, owner: owner, payee: payee, sums: map[string]money.Amount{}, seen: map[string]string{},
		onRails: map[railCurrency]int64{},
	}
}

func (l *rowList) add(fault intake.Fault, field, format string, args ...any) {
	if l.errorCount++; l.errorCount <= maxViolations {
		l.violations.add(fault, field, format, args...)
	}
}

// warn adds a warning, once. A warning does not stop the batch.
func (l *rowList) warn(text string) {
	if !slices.Contains(l.warnings, text) {
		l.warnings = append(l.warnings, text)
	}
}

// full reports that reading more rows is pointless: the file is rejected for its size or its validation errors.
func (l *rowList) full() bool { return l.rows.Count() > maxRows || l.errorCount > maxCounted }

// addAll adds the validation errors of one row.
func (l *rowList) addAll(where string, all violations) {
	for _, x := range all {
		if l.errorCount++; l.errorCount <= maxViolations {
			x.Row = where
			l.violations = append(l.violations, x)
		}
	}
}

// row validates a row, and keeps it if it is valid. where is its position in the file, and names has the file's names of its fields.
func (l *rowList) row(where string, names *rowFields, f rowFields) contract.BatchRow {
	if l.leavesOut(f) {
		if l.zeroRows++; l.zeroRows <= maxLeftOut {
			l.leftOut = append(l.leftOut, batch.LeftOutRow{Where: where, PayeeID: clip(f.Payee), PayeeName: clip(f.PayeeName)})
		}
		return contract.BatchRow{}
	}
	if l.resolution.listing != nil {
		l.resolution.list(f)
		return contract.BatchRow{}
	}
	var v violations
	names, resolvedFrom := l.resolveRow(&v, names, &f)
	if len(v) > 0 { // Further errors would be about a party that the row does not have.
		l.addAll(where, v)
		return contract.BatchRow{}
	}
	if f.RequestID == "" {
		f.RequestID = f.ID
	}
	l.unique(&v, where, names.RequestID, f.RequestID)
	payer := parseParty(&v, names.PayerType, f.PayerType, names.Payer, l.nationalPhone(&v, names.Payer, f.PayerType, f.Payer))
	if len(v) == 0 {
		l.authorize(where, names.Payer, payer)
	}
	payee := parseParty(&v, names.PayeeType, f.PayeeType, names.Payee, l.nationalPhone(&v, names.Payee, f.PayeeType, f.Payee))
	institution, rail := l.route(&v, names, f, payee)
	payee.FSP = rail
	if institution == l.owner.ID && intake.SameParty(payer, payee) && payer.ID != "" {
		v.add(intake.SameParties, names.Payee, "is the payer")
	}
	amount := contract.Amount{Value: f.Amount, Currency: strings.ToUpper(f.Currency)}
	before := len(v)
	v.checkMoney(names.Amount, names.Currency, amount)
	if len(v) == before {
		l.sum(&v, names.Amount, amount)
	}
	v.checkText(names.Note, f.Note, 256)
	row := contract.BatchRow{
		RequestID: f.RequestID, Payer: payer, Payee: payee, PayeeTenant: institution, Amount: amount, Note: f.Note, BankCode: f.BankCode,
		ResolvedFrom: resolvedFrom,
	}
	row.NamesDefault = l.stored[f.RequestID].NamesDefault
	if l.stored == nil {
		row.PayerName, row.PayeeName = f.PayerName, f.PayeeName
		row.PayeeAddress = parseAddress(&v, names.Address, f.Address)
		named := f.PayeeFSP != "" || l.payee != "" || payee.Type == partyid.Account
		row.NamesDefault = named && l.owner.Scheme == tenant.SchemeMojaloop && institution == l.owner.DefaultPayee
	}
	l.checkParties(&v, names, row)
	if len(v) > 0 {
		l.addAll(where, v)
		return row
	}
	l.countOnRail(institution, amount)
	if l.errorCount == 0 { // else nothing of the file is paid
		l.rows.Add(row)
	}
	return row
}

func (l *rowList) authorize(where, field string, payer contract.Party) {
	if l.forbidden == nil && !(public.Viewer{Accounts: l.accounts}).Covers(payer) {
		l.forbidden = &ForbiddenError{Violation{Row: where, Field: field, Problem: "is not one of the caller's accounts"}}
	}
}

var zeroAmount = regexp.MustCompile(`^0+(\.0+)?$`)

func (l *rowList) leavesOut(f rowFields) bool {
	return l.skipZero && zeroAmount.MatchString(f.Amount)
}

// clip shortens a value that was not validated.
func clip(value string) string { return fmt.Sprintf("%.64s", intake.OneLine(value)) }

// notes returns what an approver should know about the reading of the file, or nil.
func (l *rowList) notes() *batch.Notes {
	if len(l.warnings) == 0 && l.zeroRows == 0 {
		return nil
	}
	return &batch.Notes{Warnings: l.warnings, ZeroRows: l.zeroRows, LeftOut: l.leftOut}
}

// route returns the institution or rail that pays a row, and the rail again if the row names it. Only such a row has the payee's fspId,
// so it stays a payout whatever becomes of the configuration.
func (l *rowList) route(v *violations, names *rowFields, f rowFields, payee contract.Party) (institution, rail string) {
	if l.stored != nil {
		return l.stored.route(f, l.payee)
	}
	if f.PayeeFSP == "" && l.owner.HasRail(f.Mode) {
		f.PayeeFSP = f.Mode
	}
	if f.PayeeFSP == "" {
		f.PayeeFSP = l.payee
	}
	onRail := l.owner.HasRail(f.PayeeFSP)
	if !onRail {
		l.checkMode(v, names, f, payee)
	}
	if onRail && f.Mode != "" && !strings.EqualFold(f.Mode, f.PayeeFSP) {
		v.add(intake.Malformed, names.Mode, "must be %s, or empty: the row is paid on that rail", f.PayeeFSP)
	}
	if onRail {
		return f.PayeeFSP, f.PayeeFSP
	}
	if route, routed := l.owner.RouteFor(payee, strings.ToUpper(f.Currency)); routed && f.PayeeFSP == "" && f.Mode == "" {
		if route.MayReachStranger(payee, f.BankCode) {
			v.add(intake.Unroutable, names.PayeeFSP, "is missing: %v", tenant.ErrLocalIdentifier)
		}
		return route.Rails[0], ""
	}
	found, err := l.tenants.Payee(l.owner, payee, f.PayeeFSP)
	switch {
	case err == nil:
	case f.PayeeFSP != "":
		v.add(intake.Unroutable, names.PayeeFSP, "does not name an institution that can be paid from here")
	case len(*v) == 0: // An invalid payee or mode is the likelier cause.
		v.add(intake.Unroutable, names.PayeeFSP, "is missing: %v", err)
	}
	return found.ID, ""
}

// unique requires an id that no earlier row has. Two rows with ids of their own are two payments, even if they are otherwise equal.
func (l *rowList) unique(v *violations, where, name, id string) {
	before := len(*v)
	if id == "" {
		v.add(intake.Missing, name, "is missing: it is the caller's own id of the payment")
	}
	v.checkText(name, id, maxRequestID)
	if len(*v) > before {
		return
	}
	if first, twice := l.seen[id]; twice {
		v.add(intake.Duplicate, name, "is that of %s: each payment of a file needs a unique id", first)
		return
	}
	l.seen[id] = where
}

// sum adds an amount to those in its currency, exactly.
func (l *rowList) sum(v *violations, name string, a contract.Amount) {
	amount, err := money.Parse(a.Value, a.Currency)
	if so, there := l.sums[a.Currency]; there && err == nil {
		amount, err = so.Add(amount)
	}
	if err != nil {
		v.add(intake.Malformed, name, "is too large: the amounts of a batch must not overflow their total")
		return
	}
	l.sums[a.Currency] = amount
}

// amounts are the sums, in the order of currencies.
func (l *rowList) amounts() (all []money.Amount) {
	for _, amount := range l.sums {
		all = append(all, amount)
	}
	slices.SortFunc(all, func(a, b money.Amount) int { return strings.Compare(string(a.Currency), string(b.Currency)) })
	return all
}

// err returns nil if the file can be paid.
func (l *rowList) err() error {
	switch {
	case l.forbidden != nil:
		return l.forbidden
	case l.errorCount > 0:
		return l.rowsError()
	case l.rows.Count() == 0:
		return &RequestError{Fault: intake.Missing, Field: "data", Reason: "the file has no payments"}
	case l.rows.Count() > maxRows:
		return ErrTooManyRows
	}
	return nil
}

func (l *rowList) rowsError() *RowsError {
	invalid := &RowsError{Violations: l.violations.ranked()}
	if l.errorCount > maxViolations {
		invalid.Unlisted = fmt.Sprintf("the file has %d more errors", l.errorCount-maxViolations)
		if l.full() {
			invalid.Unlisted += ", and was not read to its end"
		}
	}
	return invalid
}

// partyType is the type of a party, by its name here, or by that of the GSMA, in any letters.
func partyType(name string) string {
	if upper := strings.ToUpper(strings.ReplaceAll(name, " ", "_")); slices.Contains(intake.PartyTypes, upper) {
		return upper
	}
	if kind := intake.GSMAPartyTypes[strings.ToLower(name)]; kind != "" {
		return kind
	}
	if foldName(name) == "accountnumber" {
		return "ACCOUNT_ID"
	}
	return name
}
