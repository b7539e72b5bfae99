package ops

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// The places of a tenant's positions. A rail or another tenant is named by its prefix and its id.
const (
	PlaceBooks        = "books"
	PlaceRailPrefix   = "rail:"
	PlaceTenantPrefix = "tenant:"
	// PlaceTenants stands for all other tenants of the hub, among the places that a statement covers.
	PlaceTenants = "tenants"
)

// Category says what moved a position.
type Category string

// The categories. The last three are movements at a provider that belong to no payment.
const (
	CategoryIn        Category = "in"
	CategoryOut       Category = "out"
	CategoryRefunds   Category = "refunds"
	CategoryFees      Category = "fees"
	CategorySuspense  Category = "suspense"
	CategoryCharges   Category = "charges"
	CategoryTransfers Category = "transfers"
	CategoryWriteOffs Category = "write-offs"
)

// DayEntry is the sum of a day's movements of one category at one place. It is negative if it lowers the position.
type DayEntry struct {
	Date     string   `json:"date"`
	Place    string   `json:"place"`
	Currency string   `json:"currency"`
	Category Category `json:"category"`
	// Grant names the grant that has paid the entry's payments. Each grant has entries of its own.
	Grant string `json:"grant,omitempty"`
	// Account is the ledger account that one of the tenant's [AccountRules] has chosen.
	Account string `json:"ledgerAccount,omitempty"`
	Sum
	// Raised is the part of a day's own refunds that has raised the position. It is nil in data format 7 and before.
	Raised *Sum `json:"raised,omitempty"`
}

// AccountRule posts the charges and transfers whose description contains a text to a ledger account of their own.
type AccountRule struct {
	Text    string `json:"text"`
	Account string `json:"ledgerAccount"`
}

// AccountRules are a tenant's, in the order in which they are tried.
type AccountRules []AccountRule

// AccountFor returns the account of the first rule that fits a description, in any case and spacing, or "".
func (rules AccountRules) AccountFor(description string) string {
	fold := func(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }
	for _, rule := range rules {
		if strings.Contains(fold(description), fold(rule.Text)) {
			return rule.Account
		}
	}
	return ""
}

// DayFigures are a tenant's day as its latest run has read it.
type DayFigures struct {
	Date     string `json:"date"`
	TimeZone string `json:"timeZone"`
	Run      string `json:"reconciliationId"`
	// ReadAt is when the run began, and EndsAt when the day ends, in ms since the epoch.
	ReadAt int64 `json:"readAt"`
	EndsAt int64 `json:"endsAt"`
	// Entries are those of the COMMITTED payments that started on the day. InFlight are those of the payments of this day and earlier
	// ones that are not final.
	Entries  []DayEntry `json:"entries"`
	InFlight []DayEntry `json:"inFlight"`
	// Statements are the day's.
	Statements []StoredStatement `json:"statements"`
	Warnings   []string          `json:"warnings"`
	// Stated are the charges and transfers among the day's rows. It is nil in data format 3, which has them in Statements.
	Stated []DayEntry `json:"stated,omitzero"`
	// Accounts are those with rows or balances on the day. Open is what the day adds to the differences to their balances.
	Accounts []AccountDay `json:"accounts,omitempty"`
	Open     []OpenItem   `json:"open,omitempty"`
	// AccountCodes are the tenant's names for the accounts of the journal. They and AccountRules are those at the time of the run.
	AccountCodes map[string]string `json:"accountCodes,omitempty"`
	AccountRules AccountRules      `json:"accountRules,omitempty"`
	// Bookings are those of the day's differences, also if they were made after the run.
	Bookings []Booking `json:"-"`
}

// AccountDay is a day of an account at a provider. Account is a [StatementAccount.Key], and Moved is the sum of the day's rows.
// Opening and Closing are empty unless a statement of the day has balances.
type AccountDay struct {
	Place    string `json:"place"`
	Account  string `json:"accountId"`
	Currency string `json:"currency"`
	Moved    string `json:"moved"`
	Opening  string `json:"opening,omitempty"`
	Closing  string `json:"closing,omitempty"`
}

// OpenItem is what a provider has beyond the hub's position, under one payment or reference.
type OpenItem struct {
	Place    string `json:"place"`
	Currency string `json:"currency"`
	Date     string `json:"date,omitempty"`
	// Reference is empty for the sum of the items that are not listed.
	Reference string `json:"reference"`
	Amount    string `json:"amount"`
	// Break is the id of its break. Without one, the payment and its row are of different days, or one of them is still to come.
	Break string `json:"breakId,omitempty"`
	// PaidOn is the day of the payment, if the item is the matched row of an earlier day's payment.
	PaidOn string `json:"paidOn,omitempty"`
	// Returns is the Reference of the payment that the item's payment returns. A day's close leaves it out.
	Returns string `json:"returns,omitempty"`
}

// DaySignature is a signed day close.
type DaySignature struct {
	Date       string `json:"date"`
	ActionID   string `json:"actionId"`
	PreparedBy string `json:"preparedBy"`
	PreparedAt int64  `json:"preparedAt"`
	SignedBy   string `json:"signedBy"`
	SignedAt   int64  `json:"signedAt"`
	// Figures are the action's.
	Figures json.RawMessage `json:"figures,omitempty"`
}

// Days reads what a day close is made of.
type Days struct{ store *Store }

// NewDays returns the days of a store.
func NewDays(s *Store) Days { return Days{s} }

// Figures returns the reconciled days of a tenant, oldest first.
func (d Days) Figures(ctx context.Context, tenant string) ([]DayFigures, error) {
	days, err := allJSON[DayFigures](ctx, d.store, "SELECT record FROM day_figures WHERE tenant = ? ORDER BY day", tenant)
	if err != nil {
		return nil, err
	}
	bookings, err := NewBookings(d.store).List(ctx, tenant)
	byDay := map[string][]Booking{}
	for _, b := range bookings {
		byDay[b.Day] = append(byDay[b.Day], b)
	}
	for i := range days {
		days[i].Bookings = byDay[days[i].Date]
	}
	return days, err
}

// Signatures returns the signed days of a tenant, oldest first.
func (d Days) Signatures(ctx context.Context, tenant string) ([]DaySignature, error) {
	return allJSON[DaySignature](ctx, d.store, "SELECT record FROM day_signatures WHERE tenant = ? ORDER BY day", tenant)
}

// signDay stores the signature that an approved action is. The first one of a day stands.
func (t *transaction) signDay(record contract.ActionRecord) {
	action := record.Action
	if action.Kind != contract.ActionSignDay || !record.Agreed() || len(action.DayClose) == 0 {
		return
	}
	for _, item := range record.Result.Items {
		signature := DaySignature{
			Date: item.Day, ActionID: action.ID, PreparedBy: action.By, PreparedAt: action.At.UnixMilli(),
			SignedBy: record.Approval.By, SignedAt: record.Approval.At.UnixMilli(), Figures: action.DayClose,
		}
		if item.Done {
			t.exec("INSERT INTO day_signatures (tenant, day, record) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
				indexable(item.Tenant, 2), indexable(item.Day, 2), t.encode(signature))
		}
	}
}
