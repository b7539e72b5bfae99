package tenant

import (
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// System is a further account system of a tenant. The ids of its accounts begin with its own, as in roster:1042.
type System struct {
	ID string
	// PartyTypes and Match select its parties. If both are set, a party needs both. With neither, only the id of an account leads here.
	PartyTypes []string
	Match      *regexp.Regexp
}

func (s System) has(party contract.Party) bool {
	if len(s.PartyTypes) > 0 && !slices.Contains(s.PartyTypes, party.Type) {
		return false
	}
	if s.Match == nil {
		return len(s.PartyTypes) > 0
	}
	return s.Match.MatchString(partyid.Canonical(party).ID)
}

// SystemOfAccount returns the id of the further account system that has an account; "" for the default one.
func (t Tenant) SystemOfAccount(account string) string {
	id, _, qualified := strings.Cut(account, ":")
	if qualified && slices.ContainsFunc(t.Systems, func(s System) bool { return s.ID == id }) {
		return id
	}
	return ""
}

// SystemOf returns the id of the further account system at which a party is looked up; "" for the default one.
func (t Tenant) SystemOf(party contract.Party) string {
	if id := t.SystemOfAccount(party.ID); id != "" && party.Type == "ACCOUNT_ID" {
		return id
	}
	for _, s := range t.Systems {
		if s.has(party) {
			return s.ID
		}
	}
	return ""
}
