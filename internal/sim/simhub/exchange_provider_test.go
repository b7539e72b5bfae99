//go:build integration || slow

package simhub

import (
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
)

// Who exchanges never gives more than it gets: what is left of a minor unit is rounded up.
func TestWhatAnExchangeCosts(t *testing.T) {
	for _, c := range []struct {
		target string
		rate   PeerRate
		want   string
	}{
		{"100", PeerRate{"USD", "KES", "125"}, "0.80 USD"},
		{"1", PeerRate{"USD", "KES", "3"}, "0.34 USD"},
		{"0.01", PeerRate{"USD", "KES", "125"}, "0.01 USD"},
		{"10", PeerRate{"JPY", "KES", "0.9"}, "12 JPY"},
		{"10", PeerRate{"KWD", "KES", "420.5"}, "0.024 KWD"},
	} {
		target, err := money.Parse(c.target, c.rate.Target)
		if err != nil {
			t.Fatal(err)
		}
		if got := cost(target, c.rate).String(); c.rate.check() != nil || got != c.want {
			t.Errorf("%s at %+v costs %s, want %s", target, c.rate, got, c.want)
		}
	}
	for _, r := range []PeerRate{{"USD", "KES", "0"}, {"USD", "KES", "-1"}, {"USD", "KES", "x"}, {"USD", "???", "1"}} {
		if r.check() == nil {
			t.Errorf("%+v is taken as a rate", r)
		}
	}
}
