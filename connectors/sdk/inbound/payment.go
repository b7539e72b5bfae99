package inbound

// Payment is a rail's last word about a payment, for [Read] to return, by value, in place of bare variables. When it comes after the flow has
// ended, the payment's status and the tenant's policy for late successes follow it; bare variables are an orphan at the desk then.
type Payment struct {
	TransactionID string // as the payment API gave it; default About.Key
	Succeeded     bool   // the money has moved; else it never will
	Collected     bool   // the rail takes money from payers; else it pays payees
	Variables     any    // of the flow's message, which must tell success from failure
}

// paymentAPIs are the hub's namespaces of transaction ids, one for each endpoint that starts payments.
var paymentAPIs = []string{"transfer", "gsma.transfer", "gsma.deposit", "gsma.transaction", "collection"}

type facts struct {
	State     string `json:"state"`
	Collected bool   `json:"collected"`
}

type alias struct {
	API string `json:"api"`
	Key string `json:"key"`
}

// describe has a message say what the rail says of the payment.
func (p Payment) describe(m *message) {
	m.Facts = facts{State: "failed", Collected: p.Collected}
	if p.Succeeded {
		m.Facts.State = "completed"
	}
	for _, api := range paymentAPIs {
		m.Aliases = append(m.Aliases, alias{api, p.TransactionID})
	}
}
