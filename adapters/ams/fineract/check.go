package fineract

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams/guard"
)

// Severity says how much a finding matters.
type Severity string

// The severities of a finding.
const (
	// OK needs nothing.
	OK Severity = "ok"
	// Warning makes some payments fail, slow or posted to another account than intended, or could not be checked.
	Warning Severity = "warning"
	// Failed makes payments fail.
	Failed Severity = "failed"
)

// Finding is one result of Check.
type Finding struct {
	Subject  string   `json:"subject"`
	Severity Severity `json:"severity"`
	Found    string   `json:"found"`
	Fix      string   `json:"fix,omitempty"`
}

// Check reads a Fineract and reports what keeps it from serving payhub with these options. It changes nothing. The error is about the
// options.
func Check(ctx context.Context, options Options) ([]Finding, error) {
	options.Notes = guard.NewMemory()
	c, err := newCore(options)
	if err != nil {
		return nil, err
	}
	k := &checker{core: c}
	u, err := c.user(ctx)
	if err != nil {
		k.report("login", Failed, "check accountSystem.url, tenant and the credentials", "%s", err)
		return k.findings, nil
	}
	k.permissions(ctx, u)
	k.businessDate(ctx)
	k.paymentTypes(ctx)
	k.clearingAccounts(ctx)
	k.products(ctx, "savings product", "/savingsproducts", "READ_SAVINGSPRODUCT")
	if u.may("REPAYMENT_LOAN") || k.options.Disburses {
		k.products(ctx, "loan product", "/loanproducts", "READ_LOANPRODUCT")
	}
	if k.options.Disburses {
		k.disbursementCharges(ctx)
	}
	return k.findings, nil
}

func (k *checker) disbursementCharges(ctx context.Context) {
	const subject, name = "disbursement charges", "paymenttype-applicable-for-disbursement-charges"
	switch setting, ok := checked[struct{ Enabled bool }](ctx, k, subject, "/configurations/name/"+name, "READ_CONFIGURATION"); {
	case !ok:
	case setting.Enabled:
		k.report(subject, OK, "", "they get the payment type of their disbursement")
	default:
		k.report(subject, Warning, "enable "+name+" in Fineract's global configuration",
			"they go through Cash, so a rail's clearing account gets the principal, and the rail pays the net amount")
	}
}

type checker struct {
	*core
	findings []Finding
	// used are the payment types that postings get, by the key of the setting.
	used map[string]paymentType
}

func (k *checker) report(subject string, severity Severity, fix, format string, args ...any) {
	k.findings = append(k.findings, Finding{Subject: subject, Severity: severity, Found: fmt.Sprintf(format, args...), Fix: fix})
}

// checked reads something for a check, and reports that check as not made if it cannot.
func checked[T any](ctx context.Context, k *checker, subject, path, permission string) (T, bool) {
	read := ask[T](ctx, k.core, path)
	value, ok := read.Value()
	if !ok {
		k.report(subject, Warning, "grant "+permission+" for this check", "not checked: %s", read.Err())
	}
	return value, ok
}

// need is a group of permissions.
type need struct {
	permissions string
	severity    Severity
	purpose     string
}

func (k *checker) needs() []need {
	needs := []need{
		{"READ_SAVINGSACCOUNT", Failed, "lookups and queries"},
		{"PREPARE_INTERTRANSFER CREATE_INTERTRANSFER RELEASE_INTERTRANSFER", Failed, "payments by the interoperation API"},
		{"REVERSETRANSACTION_SAVINGSACCOUNT", Failed, "reversals"},
		{"READ_AUDIT", Warning, "reconciliation without reading every account, and for stale holds"},
		{"READ_LOAN REPAYMENT_LOAN ADJUST_LOAN", Warning, "loan repayments"},
		{"READ_CHARGE READ_PAYMENTTYPE", Warning, "leaving the charges of other payment types out of a quote"},
	}
	if len(k.options.PaymentTypes) > 0 {
		needs[1].severity, needs[1].purpose = Warning, "flows without legs"
		needs = append(needs, need{
			"DEPOSIT_SAVINGSACCOUNT WITHDRAWAL_SAVINGSACCOUNT HOLDAMOUNT_SAVINGSACCOUNT RELEASEAMOUNT_SAVINGSACCOUNT", Failed,
			"payments with payment types",
		})
	}
	if k.options.Disburses {
		needs = append(needs, need{"READ_LOAN DISBURSE_LOAN DISBURSALUNDO_LOAN", Failed, "paying loans out"})
	}
	if len(k.options.ClearingAccounts) > 0 {
		needs = append(needs, need{"READ_OFFICE READ_GLACCOUNT READ_JOURNALENTRY CREATE_JOURNALENTRY", Failed, "legs in the general ledger"})
	}
	return needs
}

func (k *checker) permissions(ctx context.Context, u user) {
	before := len(k.findings)
	var needed []string
	for _, n := range k.needs() {
		needed = append(needed, strings.Fields(n.permissions)...)
		lacking := slices.DeleteFunc(strings.Fields(n.permissions), u.may)
		if len(lacking) > 0 {
			k.report("permissions", n.severity, "add "+strings.Join(lacking, ", ")+" to the user's role", "the user lacks permissions for %s",
				n.purpose)
		}
	}
	if u.Office != headOffice {
		k.report("permissions", Warning, "move the user to the head office",
			"the user sees only the accounts of office %d, and not the whole audit trail", u.Office)
	}
	if len(k.findings) == before {
		k.report("permissions", OK, "", "the user has all %d", len(needed))
	}
	if !u.may("CHECKER_SUPER_USER") { // Fineract executes the commands of such a user without an approval.
		k.makerChecker(ctx, needed)
	}
}

func (k *checker) makerChecker(ctx context.Context, needed []string) {
	const subject = "maker-checker"
	setting, ok := checked[struct{ Enabled bool }](ctx, k, subject, "/configurations/name/maker-checker", "READ_CONFIGURATION")
	if !ok {
		return
	}
	var approved []string
	if setting.Enabled {
		tasks, ok := checked[[]struct {
			Code     string
			Selected bool
		}](ctx, k, subject, "/permissions?makerCheckerable=true", "READ_PERMISSION")
		if !ok {
			return
		}
		for _, task := range tasks {
			if task.Selected && slices.Contains(needed, task.Code) {
				approved = append(approved, task.Code)
			}
		}
	}
	if len(approved) > 0 {
		k.report(subject, Failed, "turn maker-checker off for "+strings.Join(approved, ", "), "payhub's commands would wait for an approval")
		return
	}
	k.report(subject, OK, "", "no command of payhub needs an approval")
}

func (k *checker) businessDate(ctx context.Context) {
	const subject = "business date"
	page, ok := checked[savingsPage](ctx, k, subject, "/savingsaccounts?limit=1", "READ_SAVINGSACCOUNT")
	if !ok {
		return
	}
	template := officeTemplate
	if len(page.Items) > 0 {
		template = savingsTemplate(page.Items[0].ID)
	}
	date, err := k.readBusinessDate(ctx, template)
	shown, behind := date.Format(time.DateOnly), int(k.today().Sub(date)/(24*time.Hour))
	switch {
	case err != nil:
		k.report(subject, Warning, "open a savings account, or grant READ_OFFICE", "not checked: %s", err)
	case behind > 0:
		k.report(subject, Warning, "run Fineract's job \"Increase Business Date by 1 day\", or correct accountSystem.timeZone",
			"it is %s, %d day(s) behind the calendar in %s, and postings get that date", shown, behind, k.options.Zone)
	case behind < 0:
		k.report(subject, Warning, "correct the business date or accountSystem.timeZone",
			"it is %s, %d day(s) ahead of the calendar in %s, and postings get that date", shown, -behind, k.options.Zone)
	default:
		k.report(subject, OK, "", "it is %s", shown)
	}
}

type paymentType struct {
	ID   int64  `json:"id"`
	Name string `json:"name"`
	Cash bool   `json:"isCashPayment"`
}

func (k *checker) paymentTypes(ctx context.Context) {
	const subject = "payment types"
	if len(k.options.PaymentTypes) == 0 {
		k.report(subject, Warning, "create a payment type for each rail, and set accountSystem.paymentTypes",
			"none is set, so all rails share one account in the general ledger, and a payment inside the bank takes three postings")
	}
	all, ok := checked[[]paymentType](ctx, k, subject, "/paymenttypes", "READ_PAYMENTTYPE")
	if !ok {
		return
	}
	k.used = map[string]paymentType{}
	for _, key := range slices.Sorted(maps.Keys(k.options.PaymentTypes)) {
		id := k.options.PaymentTypes[key]
		i := slices.IndexFunc(all, func(t paymentType) bool { return t.ID == id })
		if i < 0 {
			k.report(subject, Failed, "create it, or correct accountSystem.paymentTypes."+key, "Fineract has no payment type %d", id)
			continue
		}
		k.used[key] = all[i]
		k.report(subject, OK, "", "%s is %d, %q", key, id, all[i].Name)
	}
}

func (k *checker) clearingAccounts(ctx context.Context) {
	const subject = "clearing accounts"
	for _, key := range slices.Sorted(maps.Keys(k.options.ClearingAccounts)) {
		id := k.options.ClearingAccounts[key]
		read := ask[glAccount](ctx, k.core, fmt.Sprint("/glaccounts/", id))
		switch account, ok := read.Value(); {
		case !ok:
			k.report(subject, Failed, "correct accountSystem.clearingAccounts."+key, "ledger account %d cannot be read: %s", id, read.Err())
		case !account.takesEntries():
			k.report(subject, Failed, "make it an enabled detail account that allows manual entries",
				"ledger account %d takes no manual entries", id)
		default:
			k.report(subject, OK, "", "%s is %d, %q", key, id, account.Name)
		}
	}
}
