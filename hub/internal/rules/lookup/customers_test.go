package lookup

import (
	"context"
	"errors"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// oneResult is an account system that gives each lookup the same result.
type oneResult struct {
	ams.System
	outcome ams.Outcome[ams.Party]
}

func (s oneResult) LookupParty(context.Context, ams.PartyID) ams.Outcome[ams.Party] { return s.outcome }

func TestAPayeeIsAnOwnCustomerOnlyIfThatIsKnown(t *testing.T) {
	found, missing := ams.Done(ams.Party{Account: "green-1"}), ams.Rejected[ams.Party](ams.CodePartyNotFound, "no such party")
	for _, c := range []struct {
		name, fsp string
		outcome   ams.Outcome[ams.Party]
		isOwn     bool
		code      codes.Code
	}{
		{"named by the tenant's id", "green", missing, true, codes.OK},
		{"named by its fspId", "greenfsp", missing, true, codes.OK},
		{"named as another's", "bluefsp", found, false, codes.OK},
		{"found", "", found, true, codes.OK},
		{"not found", "", missing, false, codes.OK},
		{"in an outage", "", ams.Unknown[ams.Party](errors.New("timeout")), false, codes.Unavailable},
	} {
		customers := Customers{
			System:      func(string) (ams.System, bool) { return oneResult{outcome: c.outcome}, true },
			SchemeNames: map[string]string{"green": "greenfsp"},
		}
		isOwn, err := customers.IsOwn(t.Context(), "green", contract.Party{Type: "ACCOUNT_ID", ID: "green-1", FSP: c.fsp}, "USD")
		if isOwn != c.isOwn || status.Code(err) != c.code {
			t.Errorf("%s: %v, %v", c.name, isOwn, err)
		}
	}
}
