package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// Postings implements ams.PostingLister. The audit trail says which accounts to read and when each posting was made, and the books say
// what stands. Without a complete trail, every account is read.
func (c *core) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	l := postingList{c, period{from, to}, func(p ams.Posting) error {
		if !ourReference.MatchString(string(p.Reference)) {
			return nil
		}
		return visit(p)
	}}
	if c.trailCovers(ctx, from) != nil {
		return l.byDate(ctx)
	}
	err := l.ofSavings(ctx)
	if errors.Is(err, errRenamed) { // nothing has been visited yet
		err = l.byDate(ctx)
	} else if err == nil {
		err = l.ofLedger(ctx)
	}
	if err != nil {
		return err
	}
	if err := l.ofLoans(ctx, actionDisburse); err != nil {
		return err
	}
	if err := l.ofLoans(ctx, actionRepay); err != nil {
		return err
	}
	return l.ofLoanReversals(ctx)
}

// postingList is one run of Postings.
type postingList struct {
	*core
	when  period
	visit func(ams.Posting) error
}

// commanded are the commands of the period by their transfer code or receipt number.
type commanded map[string][]sent

// sent is a command that posts, in any of Fineract's APIs.
type sent struct {
	audit audit

	Account    ams.Account   `json:"accountId"`
	Transfer   string        `json:"transferCode"`
	Prepared   amountBody    `json:"amount"`
	Amount     json.Number   `json:"transactionAmount"`
	Date       string        `json:"transactionDate"`
	Receipt    string        `json:"receiptNumber"`
	Routing    string        `json:"routingCode"`
	ExternalID string        `json:"externalId"`
	ReversalID string        `json:"reversalExternalId"`
	Reference  string        `json:"referenceNumber"`
	Note       string        `json:"note"`
	Debits     []journalLine `json:"debits"`
	Credits    []journalLine `json:"credits"`
}

// days returns the dates that the postings of commands are likely to have: those around the period, and those that the commands name.
func (l postingList) days(codes commanded) (first, last time.Time) {
	days := []time.Time{l.dayOf(l.when.from).AddDate(0, 0, -1), l.dayOf(l.when.to).AddDate(0, 0, 1)}
	for _, commands := range codes {
		for _, command := range commands {
			if named, err := time.Parse(time.DateOnly, command.Date); err == nil {
				days = append(days, named)
			}
		}
	}
	return slices.MinFunc(days, time.Time.Compare), slices.MaxFunc(days, time.Time.Compare)
}

// posted visits the period's commands of one kind. A field that cannot be read stays empty: payhub's own can all be read.
func (l postingList) posted(ctx context.Context, entity, action string, visit func(sent) error) error {
	return l.commands(ctx, entity, action, l.when, func(a audit) error {
		var command sent
		_ = json.Unmarshal([]byte(a.Command), &command)
		a.Command = ""
		command.audit = a
		return visit(command)
	})
}

var savingsInURL = regexp.MustCompile(`/savingsaccounts/(\d+)`)

// savingsCommands returns the period's deposits and withdrawals that may be payhub's, by the name of their account.
func (l postingList) savingsCommands(ctx context.Context) (map[ams.Account][]sent, error) {
	byName := map[ams.Account][]sent{}
	err := l.posted(ctx, "INTERTRANSFER", actionCreate, func(command sent) error {
		command.Receipt, command.Amount = command.Transfer, command.Prepared.Amount
		byName[command.Account] = append(byName[command.Account], command)
		return nil
	})
	for _, action := range []string{"DEPOSIT", "WITHDRAWAL"} {
		if err != nil {
			break
		}
		err = l.posted(ctx, "SAVINGSACCOUNT", action, func(command sent) error {
			if command.Routing != routing && !ourReceipt.MatchString(command.Receipt) {
				return nil
			}
			id := savingsInURL.FindStringSubmatch(command.audit.URL)
			if id == nil {
				return fmt.Errorf("command %d of fineract's audit trail names no account", command.audit.ID)
			}
			name := ams.Account(idPrefix + id[1])
			byName[name] = append(byName[name], command)
			return nil
		})
	}
	return byName, err
}

// errRenamed means that an account has got another external id since payhub posted to it, so the audit trail does not lead to it.
var errRenamed = errors.New("an account of the audit trail is not found")

func (l postingList) ofSavings(ctx context.Context) error {
	byName, err := l.savingsCommands(ctx)
	if err != nil {
		return err
	}
	accounts, codes := map[int64]savings{}, map[int64]commanded{} // the two APIs have different names for the same account
	for name, commands := range byName {
		read := l.savings(ctx, name)
		if read.Kind() == ams.KindRejected {
			if slices.ContainsFunc(commands, func(c sent) bool { return ourRemark.MatchString(c.Note) }) {
				return errRenamed
			}
			continue // another program's commands, which failed
		}
		s, ok := read.Value()
		if !ok {
			return read.Err()
		}
		if codes[s.ID] == nil {
			accounts[s.ID], codes[s.ID] = s, commanded{}
		}
		for _, command := range commands {
			codes[s.ID][command.Receipt] = append(codes[s.ID][command.Receipt], command)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(accounts)) {
		if err := l.ofAccount(ctx, accounts[id], codes[id]); err != nil {
			return err
		}
	}
	return nil
}

// ofAccount lists the postings of an account's commands. One that is not on the likely days has failed, or has a business date that is
// further behind, so it is searched for by its amount.
func (l postingList) ofAccount(ctx context.Context, s savings, codes commanded) error {
	found, rows := map[int64]transaction{}, map[string]int{}
	query := search{types: []int{typeDeposit, typeWithdrawal}, keep: func(t transaction) bool {
		_, seen := found[t.ID]
		if !seen && codes[t.Payment.Receipt] != nil {
			found[t.ID] = t
			rows[t.Payment.Receipt]++
		}
		return false
	}}
	query.from, query.to = l.days(codes)
	if err := l.history(ctx, s, query).Err(); err != nil {
		return err
	}
	query.from, query.to = time.Time{}, time.Time{}
	searched := map[money.Amount]bool{}
	for code, commands := range codes {
		processed := len(slices.DeleteFunc(slices.Clone(commands), func(c sent) bool { return !c.audit.processed() }))
		for _, command := range commands {
			query.amount, _ = s.amount(command.Amount) // zero is any
			if rows[code] >= max(processed, 1) || searched[query.amount] {
				continue
			}
			searched[query.amount] = true
			if err := l.history(ctx, s, query).Err(); err != nil {
				return err
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		t := found[id]
		first := slices.MinFunc(codes[t.Payment.Receipt], func(a, b sent) int { return cmp.Compare(a.audit.ID, b.audit.ID) })
		if t.Reversed {
			continue
		}
		if err := l.visitTransaction(s, t, first.Note, first.audit.at()); err != nil {
			return err
		}
	}
	return nil
}

func (l postingList) visitTransaction(s savings, t transaction, note string, at time.Time) (err error) {
	p := ams.Posting{ID: strconv.FormatInt(t.ID, 10), Account: s.name(), At: at}
	p.Operation, p.Reference = t.origin(note)
	if p.Reference == "" {
		return nil
	}
	if p.Amount, err = wire.Amount(t.Amount, s.Currency.Code); err != nil {
		return fmt.Errorf("fineract's transaction %d: %w", t.ID, err)
	}
	if t.Type.ID == typeWithdrawal {
		p.Amount = p.Amount.Neg()
	}
	return l.visit(p)
}

// ofLoans lists the disbursements or the repayments that have not been undone. A repayment that another payment has taken back is
// listed, because its reversal is too.
func (l postingList) ofLoans(ctx context.Context, action string) error {
	seen := map[string]bool{}
	return l.posted(ctx, "LOAN", action, func(body sent) error {
		a := body.audit
		operation, reference := remarked(body.Note)
		if hold, disburses := strings.CutPrefix(body.Note, string(ams.OperationHold)+" "); disburses {
			operation, reference = ams.OperationHold, ams.Reference(hold)
		}
		ours := transferCode(reference) == body.ExternalID || operation == ams.OperationTransfer && body.ExternalID != ""
		if reference == "" || !ours || seen[body.ExternalID] {
			return nil
		}
		seen[body.ExternalID] = true
		read := l.loanTransaction(ctx, loan{ID: a.LoanID}, body.ExternalID)
		t, _ := read.Value()
		if t.ID == 0 || t.reversed() && !t.takenBack() {
			return read.Err()
		}
		amount, err := wire.Amount(t.Amount, t.Currency.Code)
		if action == actionDisburse {
			amount, err = t.netDebit()
		}
		if err != nil {
			return fmt.Errorf("fineract's loan transaction %d: %w", t.ID, err)
		}
		return l.visit(ams.Posting{
			ID: fmt.Sprint("loan/", t.ID), Reference: reference, Operation: operation, Account: ams.LoanAccount(a.Loan), Amount: amount, At: a.at(),
		})
	})
}

func (l postingList) ofLedger(ctx context.Context) error {
	if len(l.options.ClearingAccounts) == 0 {
		return nil
	}
	codes := commanded{}
	err := l.posted(ctx, actionJournal, actionCreate, func(command sent) error {
		ours := func(line journalLine) bool { return ourRemark.MatchString(line.Comment) }
		if slices.ContainsFunc(slices.Concat(command.Debits, command.Credits), ours) {
			codes[command.Reference] = append(codes[command.Reference], command)
		}
		return nil
	})
	if err != nil || len(codes) == 0 {
		return err
	}
	first, last := l.days(codes)
	listErr := l.journal(ctx, 0, first, last, func(line journalLine) bool {
		if commands := codes[line.Reference]; commands != nil {
			err = l.visitLine(line, commands[0].audit.at())
		}
		return err == nil
	})
	return cmp.Or(err, listErr)
}

func (l postingList) visitLine(line journalLine, at time.Time) (err error) {
	if line.Reversed || line.Reference == "" {
		return nil
	}
	p := ams.Posting{ID: fmt.Sprint("gl/", line.ID), Account: ams.Account(fmt.Sprint(ledgerPrefix, line.Account)), At: at}
	p.Operation, p.Reference = remarked(line.Comment)
	if p.Amount, err = wire.Amount(line.Amount, line.Currency.Code); err != nil {
		return fmt.Errorf("fineract's journal entry %d: %w", line.ID, err)
	}
	if line.Side.ID == sideDebit {
		p.Amount = p.Amount.Neg()
	}
	return l.visit(p)
}

// byDate is Postings without the audit trail. It costs a request for each account, and lists no loans. Only the date of a posting is
// known then. While the business date is behind the period, the period's postings have that date, so it is listed too.
func (l postingList) byDate(ctx context.Context) error {
	first, last := l.dayOf(l.when.from), l.dayOf(l.when.to.Add(-time.Nanosecond))
	start := func(d day) time.Time { return time.Date(d.Year(), d.Month(), d.Day(), 0, 0, 0, 0, l.options.Zone) }
	dated := false
	err := l.eachAccount(ctx, byAccountID, func(s savings) error {
		if !l.addressable(s) {
			return nil
		}
		if !dated {
			businessDate, err := l.postingDate(ctx, savingsTemplate(s.ID))
			if err != nil {
				return err
			}
			dated = true
			if businessDate.Before(first) && !first.After(l.today()) {
				first = businessDate
			}
		}
		standing := func(t transaction) bool { return !t.Reversed && !t.Date.Before(first) && !t.Date.After(last) }
		read := l.history(ctx, s, search{types: []int{typeDeposit, typeWithdrawal}, from: first, to: last, keep: standing})
		found, _ := read.Value()
		for _, t := range found {
			if err := l.visitTransaction(s, t, t.Note, start(t.Date)); err != nil {
				return err
			}
		}
		return read.Err()
	})
	if err != nil || len(l.options.ClearingAccounts) == 0 {
		return err
	}
	listErr := l.journal(ctx, 0, first, last, func(line journalLine) bool {
		err = l.visitLine(line, start(line.Date))
		return err == nil
	})
	return cmp.Or(err, listErr)
}
