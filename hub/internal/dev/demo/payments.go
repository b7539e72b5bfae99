package demo

import (
	"context"
	"fmt"
	"time"
)

// party is a payer or a payee.
type party struct {
	name, phone string
	institution string
	// account is empty for a party on a rail.
	account string
}

// The demo leaves green-1 to the visitor, so its balance is that of the manual, and each payment from it is the visitor's.
var (
	amina  = party{"Amina Diallo", "27710102011", greenbank, "green-2"}
	kofi   = party{"Kofi Mensah", "27710102012", greenbank, "green-3"}
	lerato = party{"Lerato Molefe", "27710102013", greenbank, "green-4"}
	estate = party{"Acacia Tea Estate", "27710102014", greenbank, "green-5"}
	grocer = party{"Corner Grocer", "27710102015", greenbank, "green-6"}

	thandi = party{"Thandi Mokoena", "27713804021", bluebank, "blue-2"}
	sipho  = party{"Sipho Dlamini", "27713804022", bluebank, "blue-3"}
	naledi = party{"Naledi Khumalo", "27713804023", bluebank, "blue-4"}
	baraka = party{"Baraka Mwangi", "27713804024", bluebank, "blue-5"}

	customers = []party{amina, kofi, lerato, estate, grocer, thandi, sipho, naledi, baraka}

	// The simulators choose an outcome by the end of a number.
	wallet       = party{name: "Achieng Otieno", phone: "254700000111", institution: wallets}
	fullWallet   = party{name: "Peter Kiprop", phone: "254700000002", institution: wallets}
	slowWallet   = party{name: "Halima Yusuf", phone: "254700990004", institution: wallets}
	supplier     = party{name: "Highland Packaging", phone: "254700000222", institution: suppliers}
	silentHolder = party{name: "Rift Haulage", phone: "254700990005", institution: bank}
)

// order is a payment in USD that greenbank orders.
type order struct {
	from, to    party
	amount      string
	description string
}

// payment has what the demo reads of a payment.
type payment struct {
	ID        string
	State     string
	CreatedAt time.Time
	Legs      []struct{ Rail, ProviderReference string }
}

// receipt returns the reference that the payment has at its rail.
func (p payment) receipt() string {
	for _, leg := range p.Legs {
		if leg.Rail != "" {
			return leg.ProviderReference
		}
	}
	return ""
}

func (p party) inRequest() object {
	return object{"type": "MSISDN", "id": p.phone, "institution": p.institution, "name": p.name}
}

// start creates a payment, and waits up to some seconds for its end.
func (c *client) start(ctx context.Context, key string, o order, wait int) (p payment, err error) {
	body := object{"from": o.from.inRequest(), "to": o.to.inRequest(), "amount": o.amount, "currency": "USD", "description": o.description}
	err = c.send(ctx, ofClient(greenbank, "/v1/payments", key, wait, body), &p)
	return p, err
}

// pay makes a payment that must succeed.
func (c *client) pay(ctx context.Context, key string, o order) (payment, error) {
	p, err := c.start(ctx, key, o, 8)
	if err != nil {
		return p, err
	}
	return c.awaitPaid(ctx, p.ID)
}

// awaitPaid waits until a payment is COMMITTED.
func (c *client) awaitPaid(ctx context.Context, id string) (payment, error) {
	p, err := await(ctx, c, "/v1/payments/"+id, func(p payment) bool { return p.State == "COMMITTED" || p.State == "ABORTED" })
	if err == nil && p.State == "ABORTED" {
		err = fmt.Errorf("the payment %s is ABORTED", id)
	}
	return p, err
}

// deposit reports money that has arrived from a wallet, and waits until it is credited. account is what its payer has typed.
func (c *client) deposit(ctx context.Context, receipt, payer, account, amount string) (p payment, err error) {
	report := object{
		"providerReference": receipt, "payerName": payer, "account": account, "amount": object{"amount": amount, "currency": "USD"},
		"payer": object{"partyIdType": "MSISDN", "partyIdentifier": "254708374149"},
	}
	var accepted struct{ TransactionID string }
	if err := c.send(ctx, c.ofRail("incoming", wallets, report), &accepted); err != nil {
		return p, err
	}
	return c.awaitPaid(ctx, accepted.TransactionID)
}
