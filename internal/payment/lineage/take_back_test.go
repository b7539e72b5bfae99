package lineage

import (
	"strconv"
	"testing"

	"github.com/payhub/payhub/internal/payment"
)

func TestTheShareOfACashbackFollowsWhatHasGoneBack(t *testing.T) {
	refunded := func(w world, minor int64) world { return w.refund(w.at(0).Holders()[0], minor) }
	deposit, payout, transfer := pay("acme", "ann"), pay("ann", "acme"), pay("ann", "shop")
	pending := refunded(transfer, 50)
	pending[1].Operations = nil
	cases := map[string]struct {
		world world
		want  int64
	}{
		"nothing":                     {transfer, 0},
		"two refunds, rounded once":   {refunded(refunded(transfer, 15), 15), 3},
		"a refund that is under way":  {pending, 0},
		"a reversal":                  {deposit.giveBack(50), 5},
		"an undone reversal":          {deposit.giveBack(50).unbook(1), 0},
		"a deposit that never came":   {deposit.correct(0, "position", 100), 10},
		"half of a larger deposit":    {deposit.supplement("ann", 100).giveBack(100), 5},
		"a returned payout":           {payout.giveBack(29), 2},
		"a return that never came":    {payout.giveBack(100).correct(1, "position", 100), 0},
		"a correction to the payer":   {transfer.correct(0, "ann", 100), 10},
		"a correction to another one": {transfer.correct(0, "ben", 100), 0},
	}
	for name, c := range cases {
		l := c.world.at(0)
		expect(t, name, l.DueBack(payment.Granted{Amount: usd(10), IsFixed: true}), c.want)
		expect(t, name+", between the party's own accounts", l.DueBack(payment.Granted{Amount: usd(10)}), 0)
	}
}

func TestATakeBackTakesWhatIsStillMissing(t *testing.T) {
	granted := pay("promotions", "ann")
	taken := granted.correct(0, "promotions", 30)
	cases := map[string]struct {
		world world
		// own are the ids of the earlier take-backs.
		own []string
		// want is the number, the holder and the amount of the next one, if 50 are due.
		want string
	}{
		"the first":                 {granted, nil, "0 from 0: 50"},
		"a further one":             {taken, []string{"1"}, "1 from 0: 20"},
		"after an operator's undo":  {taken.correct(1, "ann", 30), []string{"1"}, "1 from 0: 20"},
		"after an operator's own":   {taken, nil, "0 from 0: 20"},
		"from a later holder":       {granted.correct(0, "ben", 100), nil, "0 from 1: 50"},
		"the payee's rest at first": {granted.correct(0, "ben", 90), nil, "0 from 0: 10"},
		"none":                      {granted.correct(0, "promotions", 50), []string{"1"}, ""},
	}
	for name, c := range cases {
		next, err := c.world.at(0).NextTakeBack(50, func(number int) string { return append(c.own, "new")[number] })
		got := ""
		if next != nil {
			got = strconv.Itoa(next.Number) + " from " + next.From.Terms.TransactionID + ": " + strconv.FormatInt(next.Amount.Minor, 10)
		}
		expect(t, name, got, c.want)
		expect(t, name, err, nil)
	}
}

func TestATakeBackWaitsForACorrectionThatIsUnderWay(t *testing.T) {
	w := pay("promotions", "ann").correct(0, "promotions", 100)
	w[1].Operations = nil
	if next, err := w.at(0).NextTakeBack(50, func(int) string { return "new" }); err == nil {
		t.Errorf("the next take-back is %+v", next)
	}
}
