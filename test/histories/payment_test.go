//go:build integration || slow

package histories

import (
	"cmp"
	"time"
)

// payment is the payment object of /v1.
type payment struct {
	ID, Kind, State, CreatedBy string
	Currency, Grant, Reference string
	Description                string
	CreatedAt                  time.Time
	Version                    int
	Amount                     cents
	Refunded                   struct{ Amount cents }
	InSuspense                 bool
	NextAction                 struct{ Type string }
	Failure                    struct{ Code, Message string }
	Links                      paymentLinks
	Legs                       []leg
	Returns                    []paymentReturn
	FailedStarts               []failedStart
	// onlyBlue means that greenbank does not see it.
	onlyBlue bool
}

type paymentLinks struct {
	Batch, Original, Transfer, StartedBy string
	Started                              []string
}

type failedStart struct {
	Name, Payment string
	Failure       struct{ Code, Message string }
}

type leg struct {
	Side, Role, Tenant, Rail, Account, State, ProviderReference string
	Amount                                                      cents
}

func (p *payment) final() bool { return p.State == committed || p.State == aborted }

// transfer is the id that begins the references at the places.
func (p *payment) transfer() string { return cmp.Or(p.Links.Transfer, p.ID) }

type paymentReturn struct {
	State, Payment, ProviderReference string
	Amount                            cents
}
