package demo

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"time"
)

// The first cycle is quicker, so that the charts have several bars by the time the visitor has opened the console.
const (
	firstInterval   = 2 * time.Second
	trickleInterval = 10 * time.Second
)

// routine is the cycle of the trickle. Amina collects more than she spends, so the cycle can go on for ever.
var routine = []order{
	{wallet, amina, "120", "Market sales"},
	{amina, thandi, "14", "Airtime"},
	{amina, slowWallet, "22", "Seeds"},
	{wallet, grocer, "8", "Online order"},
	{amina, wallet, "31", "For the family"},
	{amina, grocer, "11", "Groceries"},
	{amina, slowWallet, "17", "Fertiliser"},
	{amina, fullWallet, "25", "Loan repayment"},
}

// trickle makes a payment at each interval until ctx ends.
func trickle(ctx context.Context, c *client, log *slog.Logger) {
	run := rand.Text()
	ticker := time.NewTicker(firstInterval)
	defer ticker.Stop()
	for n := 0; ; n++ {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if n == len(routine)-1 {
			ticker.Reset(trickleInterval)
		}
		o := routine[n%len(routine)]
		o.amount += fmt.Sprintf(".%02d", n*35%100)
		if _, err := c.start(ctx, fmt.Sprint(run, "-", n), o, 0); err != nil && ctx.Err() == nil {
			log.Warn("a payment of the demo was not accepted", "error", err)
		}
	}
}
