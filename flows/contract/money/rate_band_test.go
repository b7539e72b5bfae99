package money_test

import (
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
)

func TestARateBandAllowsForRounding(t *testing.T) {
	band := money.RateBand{From: "USD", To: "JPY", Min: "150", Max: "160"}
	for _, c := range []struct {
		cents, yen int64
		want       bool
	}{
		{100, 149, false},
		{100, 150, true},
		{100, 160, true},
		{100, 161, false},
		{1, 1, true},
		{1, 2, true},
		{1, 3, false},
	} {
		if got := band.Allows(money.Amount{Minor: c.cents, Currency: "USD"}, money.Amount{Minor: c.yen, Currency: "JPY"}); got != c.want {
			t.Errorf("%d cents for %d yen: %t", c.cents, c.yen, got)
		}
	}
}

func TestAnInvalidRateBandIsRejected(t *testing.T) {
	for _, band := range []money.RateBand{
		{From: "USD", To: "YEN", Min: "1", Max: "2"},
		{From: "USD", To: "JPY", Max: "2"},
		{From: "USD", To: "JPY", Min: "1,5", Max: "2"},
		{From: "USD", To: "JPY", Min: "10", Max: "2"},
	} {
		if band.Validate() == nil {
			t.Errorf("%+v is accepted", band)
		}
	}
}
