//go:build integration || slow

package amstest_test

import (
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// elsewhere is a ledger in which everything has another name.
type elsewhere struct{ *ledgertest.Subject }

func (e elsewhere) names() amstest.Renamed {
	return amstest.Renamed{System: e.Ledger, Prefix: "x7-"}
}

func (e elsewhere) System() ams.System { return e.names() }

func (e elsewhere) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	return e.Subject.OpenAccount(e.names().Account(account), holder, opening, e.names().Alias(alias))
}

func (e elsewhere) SetStanding(account ams.Account, standing ams.Standing) error {
	return e.Subject.SetStanding(e.names().Account(account), standing)
}

func TestARenamedSystemKeepsTheContract(t *testing.T) {
	factory := func() (amstest.Subject, error) {
		subject, err := ledgertest.Make()
		return elsewhere{subject}, err
	}
	rules := rowsWithoutRandom()
	for _, row := range amstest.Matrix() {
		rules = append(rules, row.Rules()[0])
	}
	for _, failure := range amstest.Probe(factory, rules) {
		t.Errorf("%s: %s", failure.Rule, failure.Found)
	}
}
