package sandbox

import (
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/sim/amssim"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// SchemeSetup registers tenants as participants at an address, with the parties of their seeded accounts.
func SchemeSetup(tenants []*tenant.Tenant, address string) (setup simhub.Setup) {
	for _, t := range tenants {
		fsp := t.FSPID()
		setup.Participants = append(setup.Participants, simhub.Participant{FSPID: fsp, URL: "http://" + address + "/fspiop/" + t.ID})
		for _, p := range amssim.Parties(t.ID) {
			setup.Parties = append(setup.Parties, simhub.Party{
				PartyIDType: p.Type, PartyIdentifier: p.Identifier, PartySubIDOrType: p.SubID, FSPID: fsp,
			})
		}
	}
	return setup
}
