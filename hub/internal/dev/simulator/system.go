// Package simulator describes the simulated systems that `payhub dev` and `payhub sim` serve.
package simulator

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim"
)

// System is a simulated mobile money provider or account system.
type System struct {
	sim.System
	Short, Listen string
	// Accounts are the default accounts.
	Accounts []Account
	// Start returns its handler and a function that stops it. Its callbacks go through front.
	Start func(front *sim.Front, accounts []Account) (handler http.Handler, end func(), err error)
	// Settings returns the tenant's configuration for using it.
	Settings func(address string) string
}

// Account is an account, a wallet or a customer of a simulated system.
type Account struct {
	Phone    string `json:"phone"` // also the account's id
	Name     string `json:"name"`
	Balance  string `json:"balance"`
	Currency string `json:"currency"`
}

// Amount returns the opening balance.
func (a Account) Amount() (money.Amount, error) {
	amount, err := money.ParseSigned(a.Balance, a.Currency)
	if err != nil || amount.Minor < 0 || a.Phone == "" {
		return amount, fmt.Errorf("account %+v is not like {phone: \"27713803912\", name: Ben Blue, balance: \"10.00\", currency: USD}", a)
	}
	return amount, nil
}

// Simulate starts a system behind fault injection.
func (s System) Simulate(faults *sim.Faults, accounts []Account) (http.Handler, func(), error) {
	front := sim.NewFront(s.System, faults)
	system, end, err := s.Start(front, accounts)
	if err != nil {
		front.Close()
		return nil, nil, err
	}
	return front.Serve(system), func() {
		end()
		front.Close()
	}, nil
}
