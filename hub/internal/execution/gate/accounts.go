package gate

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"
)

const (
	// slotsPerAccount keeps an account busy: one call writes while the next gets ready.
	slotsPerAccount = 2
	// accountLanes bounds the lanes of one sort of call. Accounts share them by their hash.
	accountLanes = 16
	// claimTTL ends a claim whose call has expired or gone to another node.
	claimTTL = 30 * time.Second
)

// OnAccounts names the accounts that a call writes to, at a place where such writes wait for each other. One that yields moves into
// the narrow lane of the first one. The rows of a payroll would otherwise hold all slots while they wait for their one account.
func (c Call) OnAccounts(accounts ...string) Call {
	c.accounts = accounts
	if c.narrow() {
		c.Lane = fmt.Sprint(c.Lane, " ", crc32.ChecksumIEEE([]byte(accounts[0]))%accountLanes)
	}
	return c
}

func (c Call) narrow() bool { return c.Yields && len(c.accounts) > 0 }

// claims are the live payments that have lost the race for an account, by their tickets. The others leave those accounts alone
// until the payment has had its turn, because a payroll could otherwise keep them locked until it expires.
type claims map[string]claim

type claim struct {
	accounts []string
	until    time.Time
}

func (c claims) note(call Call, response Response, now time.Time) {
	maps.DeleteFunc(c, func(ticket string, other claim) bool { return ticket == call.Ticket || !now.Before(other.until) })
	if response == Contended && !call.Yields {
		c[call.Ticket] = claim{accounts: call.accounts, until: now.Add(claimTTL)}
	}
}

func (c claims) cover(call Call, now time.Time) bool {
	needed := func(account string) bool { return slices.Contains(call.accounts, account) }
	for _, other := range c {
		if now.Before(other.until) && slices.ContainsFunc(other.accounts, needed) {
			return true
		}
	}
	return false
}
