// Package simulator describes the simulated systems that `payhub dev` and `payhub sim` serve.
package simulator

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/sim"
)

// System is a simulated system that payhub calls: a provider of mobile money, or an account system.
type System struct {
	sim.System
	Short, Listen string
	// Accounts are those that it begins with when nothing is said.
	Accounts []Account
	// Start makes it with accounts, and gives its end. Its callbacks go through the front.
	Start func(front *sim.Front, accounts []Account) (handler http.Handler, end func(), err error)
	// Settings are what a tenant in payhub's configuration says to use it.
	Settings func(address string) string
}

// Account is an account, a wallet or a customer of a simulated system.
type Account struct {
	Phone    string `json:"phone"` // also the account's id
	Name     string `json:"name"`
	Balance  string `json:"balance"`
	Currency string `json:"currency"`
}

// Amount is what is in it at the beginning.
func (a Account) Amount() (money.Amount, error) {
	amount, err := money.ParseSigned(a.Balance, a.Currency)
	if err != nil || amount.Minor < 0 || a.Phone == "" {
		return amount, fmt.Errorf("account %+v is not like {phone: \"27713803912\", name: Ben Blue, balance: \"10.00\", currency: USD}", a)
	}
	return amount, nil
}

// Simulate starts a system with faults in front of it.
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
