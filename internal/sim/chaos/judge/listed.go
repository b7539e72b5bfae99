package judge

import "fmt"

// RuleListed is checked only if the evidence has the list of an operations store.
const RuleListed = "the operations store agrees with the engine"

// Listed is a payment as the operations store lists it.
type Listed struct {
	Transaction string `json:"transactionId"`
	State       string `json:"state"`
	Amount      string `json:"amount"`
}

// listed compares the operations store with what the clients saw.
func (c *court) listed(list []Listed) {
	byID := map[string][]Listed{}
	for _, l := range list {
		byID[l.Transaction] = append(byID[l.Transaction], l)
	}
	for _, d := range c.order {
		for _, t := range d.transactions {
			state, _ := c.last(t)
			want := Listed{t, state, fmt.Sprintf("%d.%02d", d.first.Order.Cents/100, d.first.Order.Cents%100)}
			switch rows := byID[t]; {
			case len(rows) > 1:
				c.say(Doubled, RuleLost, "%s (%s) was started %d times", d.key, t, len(rows))
			case len(rows) == 0 || rows[0] != want:
				c.say(Wrong, RuleListed, "%s is listed as %v, want %v", d.key, rows, want)
			}
			delete(byID, t)
		}
	}
	for t := range byID {
		c.say(Wrong, RuleInvented, "the operations store lists %s, which no client received", t)
	}
}
