package reconcile

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	model "github.com/payhub/payhub/internal/payment"
)

// accountSystem is one of the tenant's account systems, with what a run has learned of its abilities.
type accountSystem struct {
	ams.System
	// id is empty for the default one.
	id string
	// accounts are those that the payments name, by the system's own ids, up to the first listing of postings.
	accounts map[ams.Account]bool
	// byAccount reports that the postings come from the statements of these accounts, because the system cannot list them all.
	byAccount bool
	// unlisted reports that it has no statements either.
	unlisted bool
}

func (s *accountSystem) name() string {
	if s.id == "" {
		return "the account system"
	}
	return "the account system " + s.id
}

// qualified returns the hub's id of one of the system's accounts, postings or holds.
func (s *accountSystem) qualified(id string) string { return model.QualifiedAccount(s.id, id) }

// unread reports whether the postings of one of the system's accounts are in no list that the run has read.
func (s *accountSystem) unread(account ams.Account) bool {
	return isLoan(account) || s.byAccount && !s.accounts[account]
}

// openSystems selects the account systems that have books to compare with.
func (r *run) openSystems() {
	all := map[string]ams.System{"": r.system}
	maps.Copy(all, r.furtherSystems)
	r.systems = map[string]*accountSystem{}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		s := &accountSystem{System: all[id], id: id, accounts: map[ams.Account]bool{}}
		if s.Capabilities().CreditOnly {
			r.warn(s.name() + " was not compared: it takes only credits, and has no statements")
			continue
		}
		r.systems[id] = s
	}
}

// eachSystem visits the systems that are compared, up to the first error.
func (r *run) eachSystem(visit func(*accountSystem) error) error {
	for _, id := range slices.Sorted(maps.Keys(r.systems)) {
		if err := visit(r.systems[id]); err != nil {
			return err
		}
	}
	return nil
}

// addAccount notes an account whose statement may be needed, by the hub's id.
func (r *run) addAccount(account ams.Account) {
	system, local, _ := strings.Cut(string(account), ":")
	if r.furtherSystems[system] == nil {
		system, local = "", string(account)
	}
	s := r.systems[system]
	if s == nil || s.byAccount {
		return
	}
	if local != "" && !isLoan(ams.Account(local)) {
		s.accounts[ams.Account(local)] = true
	}
}
