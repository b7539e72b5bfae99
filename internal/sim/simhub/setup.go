package simhub

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract/money"
)

// Setup is who takes part in a scheme, and what goes wrong in it from the start.
type Setup struct {
	Participants []Participant `json:"participants"`
	Peers        []PeerOptions `json:"peers"`
	Parties      []Party       `json:"parties"`
	Faults       []Fault       `json:"faults"`
}

// Apply adds everything of a setup. The error says which entry is wrong; those before it are there.
func (h *Hub) Apply(s Setup) error {
	for _, p := range s.Participants {
		if err := h.Register(p); err != nil {
			return err
		}
	}
	for _, p := range s.Peers {
		if _, err := h.AddPeer(p); err != nil {
			return err
		}
	}
	for _, p := range s.Parties {
		if _, known := h.book.participant(p.FSPID); !known {
			return fmt.Errorf("party %s %s is held by %q, which is not a participant", p.PartyIDType, p.PartyIdentifier, p.FSPID)
		}
		h.RegisterParty(p.PartyIDType, p.PartyIdentifier, p.PartySubIDOrType, p.FSPID)
	}
	for _, f := range s.Faults {
		if _, err := h.faults.Add(f); err != nil {
			return err
		}
	}
	return nil
}

// DemoPeers are two simulated DFSPs, so that a scheme of nobody else can be shown: a customer of payerpeer with 10,000.00 USD, and one
// of payeepeer with nothing yet.
func DemoPeers() []PeerOptions {
	dollars := func(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }
	return []PeerOptions{
		{FSPID: "payerpeer", Accounts: []PeerAccount{{PartyIDType: "MSISDN", PartyIdentifier: "27820000001", Name: "Paula Payer", Balance: dollars(1000000)}}},
		{FSPID: "payeepeer", Accounts: []PeerAccount{{PartyIDType: "MSISDN", PartyIdentifier: "27820000002", Name: "Pete Payee", Balance: dollars(0)}}},
	}
}
