package ops

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Suspense is the money that a payment has put in one suspense account.
type Suspense struct {
	Tenant  string       `json:"tenantId"`
	Account string       `json:"account"`
	Amount  money.Amount `json:"amount"`
	// Remaining is what no exit has taken from the account, or what has come back since.
	Remaining money.Amount `json:"remaining"`
	// Free is Remaining without the exits that are under way, and without what a reversal has lacked.
	Free money.Amount `json:"-"`
	// Assignable is true if it is the payee's own money, and no exit that is under way has taken all of it.
	Assignable bool           `json:"assignable"`
	Exits      []SuspenseExit `json:"exits"`
}

// SuspenseExit is an assignment, a refund or a reversal that is not ABORTED. The refund of an assignment has a negative amount.
type SuspenseExit struct {
	TransactionID string       `json:"transactionId"`
	InstanceKey   int64        `json:"processInstanceKey,string"`
	State         string       `json:"state"`
	Amount        money.Amount `json:"amount"`
	// Account is the one that is credited. It is empty if the money goes back over a rail.
	Account string `json:"account,omitempty"`
}

const (
	// suspenseReason is a part of such a payment's reason, and wentToSuspense is the condition of the index payments_suspense.
	suspenseReason = "is in the suspense account"
	wentToSuspense = "reason LIKE '%" + suspenseReason + "%'"
	// leftAtOnce spares the decoding of most settled payments: those with one leg in suspense, whose whole amount one exit has taken
	// that no other payment names. An exit with a receivable may have taken less.
	leftAtOnce = `reason LIKE 'leg payee %' AND facts NOT LIKE '%"role":"suspense"%"role":"suspense"%'
		AND EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = payments.transaction_id AND EXISTS (
			SELECT 1 FROM payments AS x WHERE x.instance_key = n.instance_key AND x.state = 'COMMITTED'
			AND x.reason NOT LIKE '%` + payment.ReceivableReason + `%'
			AND x.facts LIKE '%"refundOf":"' || payments.transaction_id || '"%'
			AND payments.facts LIKE '%"role":"suspense","amount":{"amount":"' || x.amount || '","currency":"' || x.currency || '"%'
			AND NOT EXISTS (SELECT 1 FROM payment_names AS r WHERE r.name = x.transaction_id AND r.instance_key <> x.instance_key)))`
)

// AddSuspense sets what is left of a payment's money in suspense. The payment's own journal does not know how its exits have ended.
func AddSuspense(ctx context.Context, s *Store, t *Transfer) error {
	if t.Payment == nil || !strings.Contains(t.Reason, suspenseReason) {
		return nil
	}
	// Another tenant's exits are hidden.
	all := slices.DeleteFunc(suspendedLegs(t.Payment), func(x Suspense) bool { return !seesTenant(ctx, x.Tenant) })
	exits, err := drawsOn(ctx, s, t.TransactionID)
	if err != nil {
		return err
	}
	for i := range all {
		all[i].subtract(t.Payment, exits)
		all[i].Assignable = all[i].Assignable && t.State == string(contract.Committed)
	}
	if t.Details.Suspense = all; len(all) > 0 && !inSuspense(t) {
		t.Reason = strings.Replace(t.Reason, suspenseReason, "has since left the suspense account", 1)
	}
	return nil
}

// drawsOn returns the payments that have drawn on one and are not ABORTED. Each assignment or correction is followed by
// what has undone it.
func drawsOn(ctx context.Context, s *Store, id string) ([]Transfer, error) {
	var direct []Transfer
	var c condition
	c.where("instance_key IN (SELECT instance_key FROM payment_names WHERE name = ?)", id)
	err := eachPage(ctx, s, transferList, c, "startedAt", func(t *Transfer) error {
		if drawsOnPayment(t, id) && t.State != string(contract.Aborted) {
			direct = append(direct, *t)
		}
		return nil
	})
	var all []Transfer
	for _, t := range direct {
		all = append(all, t)
		if err == nil && t.Payment.Terms.PassesOn() {
			var refunds []Transfer
			refunds, err = drawsOn(ctx, s, t.TransactionID)
			all = append(all, slices.DeleteFunc(refunds, func(r Transfer) bool { return !undoes(r.Payment, t.Payment) })...)
		}
	}
	return all, err
}

// Draws returns the payments that have drawn on one and are not ABORTED, and those that have drawn on its assignments and corrections.
func Draws(ctx context.Context, s *Store, id string) (all []Transfer, _ error) {
	draws, err := drawsOn(ctx, s, id)
	for _, t := range draws {
		if err != nil || t.Payment.Terms.RefundOf != id {
			continue
		}
		all = append(all, t)
		if t.Payment.Terms.PassesOn() {
			var later []Transfer
			later, err = Draws(ctx, s, t.TransactionID)
			all = append(all, later...)
		}
	}
	return all, err
}

// Corrected returns the minor units that corrections, and reversals that have followed their money, have taken from a payment's payee.
func Corrected(ctx context.Context, s *Store, id string) (minor int64, err error) {
	draws, err := drawsOn(ctx, s, id)
	isCorrection := false
	for _, d := range draws {
		draw, isDirect := d.Payment.Terms.DrawOn(id)
		if isDirect {
			isCorrection = draw.Leg == payment.PayeeLeg
		}
		switch {
		case isCorrection && isDirect:
			minor += draw.Amount.Minor
		case isCorrection && d.State == string(contract.Committed): // It undoes the correction that it follows.
			minor -= d.Payment.Leg(payment.PayeeLeg).Amount.Minor
		}
	}
	return minor, err
}

// undoes reports whether a payment is meant to put the money of an assignment or a correction back. Every refund of one is.
func undoes(p, passedOn *payment.Payment) bool {
	r := p.Terms.Refund
	switch {
	case p.Terms.RefundOf != passedOn.Terms.TransactionID, p.Terms.ReturnOf != "":
		return false
	case p.Terms.Kind == payment.KindRecovery: // It settles the correction's receivable.
		return false
	case p.Terms.PassesOn():
		return r != nil && r.Undoes
	}
	return true
}

func drawsOnPayment(t *Transfer, id string) bool {
	if t.Payment == nil {
		return false
	}
	_, hasFollowed := t.Payment.Terms.DrawOn(id)
	return hasFollowed || t.Payment.Terms.RefundOf == id
}

func seesTenant(ctx context.Context, tenant string) bool {
	tenants, limited := tenantsOf(ctx)
	return !limited || slices.Contains(tenants, tenant)
}

func inSuspense(t *Transfer) bool {
	return slices.ContainsFunc(t.Details.Suspense, func(s Suspense) bool { return s.Remaining.IsPositive() })
}

func suspendedLegs(p *payment.Payment) (all []Suspense) {
	for _, l := range p.Legs {
		if l.Role != payment.RoleSuspense || l.Side != payment.Credit {
			continue
		}
		i := slices.IndexFunc(all, func(s Suspense) bool { return s.isAccountOf(l) })
		if i < 0 {
			i = len(all)
			all = append(all, Suspense{Tenant: l.Tenant, Account: l.Account, Exits: []SuspenseExit{}})
		}
		s := &all[i]
		s.Amount = money.Amount{Minor: s.Amount.Minor + l.Amount.Minor, Currency: l.Amount.Currency}
		s.Remaining, s.Assignable = s.Amount, s.Assignable || l.ID == payment.PayeeLeg
	}
	return all
}

func (s *Suspense) isAccountOf(l payment.Leg) bool {
	return l.Tenant == s.Tenant && l.Account == s.Account && l.Amount.Currency == s.Amount.Currency
}

// legsOf returns the legs of an exit that concern a payment. A reversal may take the money of several payments from one suspense account,
// so its debits there are merged into this payment's part.
func (s *Suspense) legsOf(exit, of *payment.Payment) []payment.Leg {
	draw, _ := exit.Terms.DrawOn(of.Terms.TransactionID)
	i := slices.IndexFunc(exit.Legs, s.isAccountOf)
	if exit.Terms.Refund == nil || len(exit.Terms.Refund.Followed) == 0 || i < 0 {
		return exit.Legs
	}
	part := exit.Legs[i]
	part.Amount.Minor = 0
	for _, l := range of.Legs {
		if l.Side == payment.Credit && s.isAccountOf(l) {
			part.Amount.Minor += draw.Parts[l.ID]
		}
	}
	if part.Amount.Minor == 0 {
		return nil
	}
	return []payment.Leg{part}
}

func (s *Suspense) subtract(of *payment.Payment, exits []Transfer) {
	var leaving int64
	for _, exit := range exits {
		for _, l := range s.legsOf(exit.Payment, of) {
			if !s.isAccountOf(l) {
				continue
			}
			taken := l.Amount
			if l.Side == payment.Credit {
				if l.ID != payment.PayeeLeg || l.Role == payment.RoleSuspense { // It is an item of its own.
					continue
				}
				taken = taken.Neg()
			}
			s.Exits = append(s.Exits, SuspenseExit{exit.TransactionID, exit.InstanceKey, exit.State, taken, exit.Details.Payee.Account})
			if exit.State == string(contract.Committed) || exit.Payment.State(&l) == payment.LegDone {
				s.Remaining.Minor -= taken.Minor
			} else {
				leaving += max(taken.Minor, 0)
			}
		}
	}
	free := s.Remaining.Minor - leaving
	s.Free = money.Amount{Minor: free - min(max(free, 0), shortfallOf(of, exits)), Currency: s.Remaining.Currency}
	s.Assignable = s.Assignable && s.Free.IsPositive()
}

// shortfallOf returns what the reversals of a payment could take from no account, less what was recovered from its suspense since. A
// refund may have held that money at the time, and then failed.
func shortfallOf(of *payment.Payment, exits []Transfer) (minor int64) {
	for _, exit := range exits {
		terms := exit.Payment.Terms
		if draw, drawsHere := terms.DrawOn(of.Terms.TransactionID); drawsHere && terms.Kind == payment.KindRecovery {
			minor -= draw.Amount.Minor
		}
		for _, owed := range payment.Receivables(exit.Payment) {
			if terms.ReturnOf == of.Terms.TransactionID && owed.Debtor == "" {
				minor += owed.Amount.Minor
			}
		}
	}
	return max(minor, 0)
}

// OpenSuspense lists the payments of a period that still have money in suspense, oldest first. A page may be short before the last one.
func OpenSuspense(ctx context.Context, s *Store, started Period, p Page) (List[Transfer], error) {
	open := List[Transfer]{Items: []Transfer{}}
	for p.Ascending = true; ; p.After = open.Next {
		var c condition
		c.where(wentToSuspense)
		c.where("NOT (" + leftAtOnce + ")")
		c.within("started_at", started)
		found, err := list(ctx, s, transferList, c, p)
		if err != nil {
			return open, err
		}
		for _, t := range found.Items {
			if err := AddSuspense(ctx, s, &t); err != nil {
				return open, err
			}
			if inSuspense(&t) {
				open.Items = append(open.Items, t)
			}
		}
		if open.Next = found.Next; open.Next == "" || len(open.Items) > 0 {
			return open, nil
		}
	}
}

// keptOpen returns an SQL list of the instances that must outlive the retention: the open items from before a time, and their exits.
func keptOpen(ctx context.Context, s *Store, before int64) (string, error) {
	keys := []string{"0"}
	owed, err := keptForReceivables(ctx, s, before)
	if err != nil {
		return "", err
	}
	for _, key := range owed {
		keys = append(keys, strconv.FormatInt(key, 10))
	}
	for page := (Page{Limit: 1000}); ; {
		open, err := OpenSuspense(ctx, s, Period{To: before}, page)
		for _, t := range open.Items {
			keys = append(keys, strconv.FormatInt(t.InstanceKey, 10))
			for _, held := range t.Details.Suspense {
				for _, exit := range held.Exits {
					keys = append(keys, strconv.FormatInt(exit.InstanceKey, 10))
				}
			}
		}
		if page.After = open.Next; err != nil || open.Next == "" {
			return strings.Join(keys, ", "), err
		}
	}
}
