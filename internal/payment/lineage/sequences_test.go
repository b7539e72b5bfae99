package lineage

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/payhub/payhub/internal/payment"
)

var (
	customers  = []string{"ann", "bob", "suspense"}
	receivable = payment.JournalLeg("green", payment.RoleReceivable, "").Account
)

type step struct {
	kind  Kind
	name  string
	after world
}

// steps returns every draw, return and undo that is accepted now, each with a part and with all that is left.
func (w world) steps() (all []step) {
	add := func(kind Kind, after world, name ...any) {
		if after != nil {
			all = append(all, step{kind, fmt.Sprint(kind, name), after})
		}
	}
	for _, h := range w.at(0).Holders() {
		i, _ := strconv.Atoi(h.ID())
		for _, minor := range slices.Compact([]int64{30, h.Leg(h.Credit.ID).Held.Minor}) {
			r := Request{Kind: Correction, Leg: h.Credit.ID, Amount: usd(minor)}
			for _, to := range append([]string{"position"}, customers...) {
				if to != h.Credit.Account {
					add(Correction, w.draw(i, r, account(to)), i, to, minor)
				}
			}
			add(Refund, w.refund(h, minor), i, minor)
			if r.Owed = true; h.Credit.Role == payment.RoleSuspense {
				r.Kind, r.Owed = Assignment, false
			}
			add(r.Kind, w.draw(i, r, account("bob")), i, "owed or assigned", minor)
		}
	}
	for _, minor := range []int64{30, 100} {
		add(Reversal, w.giveBack(minor), minor)
		add(Supplement, w.supplement("ann", minor), minor)
		if w[0].Leg(payment.PayeeLeg).Account == "ann" {
			add(Start, w.draw(0, Request{Kind: Start, Leg: payment.PayeeLeg, Amount: usd(minor)}, payment.Leg{}), minor)
		}
		for i, p := range w {
			switch debit := p.Leg(payment.PayerLeg); {
			case debit.Debtor != "":
				cancel := Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(minor), MayCancel: true}
				add(Undo, w.draw(i, cancel, account(debit.Debtor)), i, minor)
				add(Recovery, w.draw(i, Request{Kind: Recovery, Leg: debit.ID, Amount: usd(minor)}, debit.DebtorLeg()), i, minor)
			case p.Terms.PassesOn():
				if minor == 100 && p.Leg(payment.PayeeLeg).IsCustomers() {
					owed := Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(minor), Owed: true, MayCancel: true}
					add(Undo, w.draw(i, owed, *debit), i, "owed")
				}
				add(Undo, w.draw(i, Request{Kind: Undo, Leg: payment.PayeeLeg, Amount: usd(minor)}, *debit), i, minor)
			case p.Terms.PaidOut != "" && minor == 100:
				add(Unbooking, w.unbook(i), i)
			}
		}
	}
	return all
}

// judge compares the lineage with plain books.
func (w world) judge(last Kind) error {
	l, books := w.at(0), w.books()
	held, shown := map[string]int64{}, map[string]int64{}
	for _, h := range l.Holders() {
		held[h.Credit.Account] += h.Leg(h.Credit.ID).Held.Minor
	}
	whereabouts := l.Whereabouts()
	for _, part := range whereabouts.Held {
		shown[part.Account] += part.Amount.Minor
	}
	if !maps.Equal(held, shown) {
		return fmt.Errorf("the holders have %v, and the whereabouts %v", held, shown)
	}
	var total int64
	for _, name := range customers {
		// A reversal charges the credited account for what its flow has passed on.
		overdrawn := held[name] - books[name]
		if overdrawn < 0 || overdrawn > 0 && (name != "ann" || overdrawn > books["shop"]) {
			return fmt.Errorf("%s holds %d, and the books have %d", name, held[name], books[name])
		}
		total += held[name]
	}
	if isShort := len(payment.Receivables(w[len(w)-1])) > 0; last == Reversal && isShort && total > 0 {
		return fmt.Errorf("a reversal has left a receivable, although accounts hold %v", held)
	}
	for _, part := range whereabouts.Owed {
		if part.Account == "" {
			books[receivable] += part.Amount.Minor
		}
	}
	if books[receivable] != 0 {
		return fmt.Errorf("the receivables differ from the books by %d", books[receivable])
	}
	// The payer gets no more than the rail has brought and has not taken back, even if an account holds more beside a shortfall.
	brought := -books[account("acme").Account] - books[account("position").Account]
	for _, h := range l.Holders() {
		all := max(min(h.Leg(h.Credit.ID).Held.Minor, brought), 0)
		_, tooMuch := l.Plan(refundFrom(h, all+1), Policy{})
		if _, rejection := l.Plan(refundFrom(h, all), Policy{}); tooMuch == nil || rejection != nil && all > 0 {
			return fmt.Errorf("the %d of the payment %s are not exactly what can be refunded", all, h.ID())
		}
	}
	return nil
}

// explore judges every sequence of some steps, and returns the pairs of kinds that it has met.
func explore(t *testing.T, length int) map[[2]Kind]bool {
	met, count := map[[2]Kind]bool{}, 0
	var visit func(w world, last Kind, path []string)
	visit = func(w world, last Kind, path []string) {
		count++
		if err := w.judge(last); err != nil {
			t.Fatalf("after %v: %v", path, err)
		}
		if len(path) > length {
			return
		}
		for _, s := range w.steps() {
			met[[2]Kind{last, s.kind}], met[[2]Kind{s.kind, last}] = true, true
			visit(s.after, s.kind, append(slices.Clip(path), s.name))
		}
	}
	for _, payee := range []string{"ann", "suspense"} {
		visit(pay("acme", payee), "", []string{"a deposit to " + payee})
	}
	t.Logf("%d sequences", count)
	return met
}

func TestEverySequenceAgreesWithPlainBooks(t *testing.T) {
	met := explore(t, *length)
	// These kinds need an earlier step each, so two of them meet only in longer sequences.
	ready := pay("acme", "ann").giveBack(10).giveBack(10).correct(0, "suspense", 40).supplement("ann", 100)
	ready = ready.draw(4, Request{Kind: Correction, Leg: payment.PayeeLeg, Amount: usd(60), Owed: true}, account("bob"))
	for _, first := range ready.steps() {
		if first.kind != Recovery && first.kind != Unbooking {
			continue
		}
		for _, second := range first.after.steps() {
			met[[2]Kind{first.kind, second.kind}], met[[2]Kind{second.kind, first.kind}] = true, true
			if err := second.after.judge(second.kind); err != nil {
				t.Fatalf("after %s and %s: %v", first.name, second.name, err)
			}
		}
	}
	kinds := []Kind{Refund, Assignment, Correction, Undo, Reversal, Recovery, Unbooking, Supplement, Start}
	for _, a := range kinds {
		for _, b := range kinds {
			if !met[[2]Kind{a, b}] {
				t.Errorf("%s has not met %s", a, b)
			}
		}
	}
}

var length = flag.Int("steps", 3, "the length of the sequences")
