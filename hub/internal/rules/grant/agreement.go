package grant

import (
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

type process struct{ tenant, id string }

// OfAgreement returns the grants that a tenant has given to a process whose instances are agreements. It is empty for any other process.
func (s Set) OfAgreement(tenant, id string) []Grant { return s.agreements[process{tenant, id}] }

// PaysFromHolder reports whether the grant of an agreement debits its holder.
func (g Grant) PaysFromHolder() bool { return g.From.Party == contract.VarHolder }

func (s Set) addOfAgreement(t tenant.Tenant, written tenant.Grant, g Grant) (err error) {
	endOf := func(end tenant.GrantEnd, parties ...string) (End, error) {
		switch {
		case end.Account != "":
			return s.endOf(t, end)
		case slices.Contains(parties, end.Party):
			return End{Party: end.Party}, nil
		}
		return End{}, fmt.Errorf("in an agreement it must be {account: ID} or one of %v", parties)
	}
	if g.From, err = endOf(written.From, contract.VarHolder); err != nil {
		return fmt.Errorf("from: %w", err)
	}
	if g.To, err = endOf(written.To, contract.VarHolder, contract.VarCounterparty); err != nil {
		return fmt.Errorf("to: %w", err)
	}
	at := process{t.ID, written.Process}
	isOfOtherKind := func(other tenant.Grant) bool { return other.Process == at.id && !other.IsOfAgreement() }
	switch {
	case g.From == g.To:
		return errors.New("from and to are both the holder")
	case slices.ContainsFunc(s.agreements[at], func(other Grant) bool { return other.Name == g.Name }):
		return errSameName
	case slices.ContainsFunc(t.Grants, isOfOtherKind):
		return fmt.Errorf("the process %q is an agreement, so each of its grants needs holder or counterparty as an end", at.id)
	}
	s.agreements[at] = append(s.agreements[at], g)
	return nil
}

// OwnAccount returns the account of an agreement's end, unless that is the counterparty.
func (e End) OwnAccount(holder payment.Leg) (_ payment.Leg, isOwn bool) {
	if e.IsFixed() {
		return e.fixedAt(holder.Tenant), true
	}
	return holder, e.Party == contract.VarHolder
}

// CheckHolder returns why an account cannot hold an agreement.
func (s Set) CheckHolder(holder payment.Leg) error {
	if kind := s.unfitKind(holder); kind != "" {
		return errors.New("is " + kind)
	}
	return nil
}
