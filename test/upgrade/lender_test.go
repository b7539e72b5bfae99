//go:build integration || slow

package upgrade

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// fineractHost is reached through the test's proxy, like railHost.
const fineractHost = "fineract.invalid"

const fineractSetting = `accountSystem: {kind: fineract, url: "http://` + fineractHost + fineractdouble.Root +
	`", tenant: default, user: u, password: p, paymentTypes: {default: 1, acme: 2, internal: 3}}`

// lender is a simulated Fineract. It keeps nothing on disk, so an archive has the commands that the release has sent to it.
type lender struct {
	*fineractdouble.Server
	// replayedAt is the time of the command that is replayed, and otherwise nil.
	replayedAt atomic.Pointer[time.Time]

	mu       sync.Mutex
	commands []recordedRequest
}

// newLender opens the accounts and three loans of 100.00, and then replays some commands.
func newLender(t *testing.T, openedAt time.Time, commands []recordedRequest) *lender {
	l := &lender{}
	l.replayedAt.Store(&openedAt)
	l.Server = fineractdouble.New(fineractdouble.Options{Tenants: []string{"default"}, User: "u", Password: "p", Now: l.now})
	for _, account := range []fineractdouble.Account{
		{ExternalID: "savings", Opening: money.Amount{Minor: 100_00, Currency: "USD"}},
		{ExternalID: "suspense", Opening: money.Amount{Currency: "USD"}},
		{ExternalID: "position-usd", Opening: money.Amount{Currency: "USD"}},
		{ExternalID: "suspense-kes", Opening: money.Amount{Currency: "KES"}},
		{ExternalID: "position-kes", Opening: money.Amount{Minor: 2000_00, Currency: "KES"}},
	} {
		account.Tenant, account.Holder = "default", "Holder"
		account.Aliases = []ams.PartyID{{Type: "ACCOUNT_ID", Identifier: account.ExternalID}}
		must(t, l.OpenAccount(account))
	}
	for _, number := range []string{"000000001", "000000002", "000000003"} {
		l.OpenLoan("default", number, "Holder", money.Amount{Minor: 100_00, Currency: "USD"})
	}
	for _, c := range commands {
		l.replayedAt.Store(&c.At)
		c.replay(l.Server)
	}
	l.replayedAt.Store(nil)
	return l
}

func (l *lender) now() time.Time {
	if at := l.replayedAt.Load(); at != nil {
		return *at
	}
	return time.Now()
}

func (l *lender) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.Method != http.MethodGet {
		l.commands = append(l.commands, recordRequest(r))
	}
	l.Server.ServeHTTP(w, r)
}
