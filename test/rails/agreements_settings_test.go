//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestTheGrantOfAnActiveAgreementCannotBeRemoved(t *testing.T) {
	withHub(t, "until it is cancelled", setup{tenant: fmt.Sprintf(agreementGrants, 3)}, func(h *hub) {
		deploy(h, flowOf(h.t, "rent", pause("P1D"), payRent("1")))
		id := openRent(h, "rent", blueParty, http.StatusCreated)
		expectAgreement(h, id, "ACTIVE")
		withoutGrant := settingsFile(h.t, tenantsWith(acmeAt(h.adapter.url)))
		if code, _, errs := h.Command("config", "apply", withoutGrant); code == 0 || !strings.Contains(errs, "active agreements, such as "+id) {
			h.t.Errorf("the removal ends with %d: %s", code, errs)
		}
		green, _ := v1Clients(h)
		green.call("POST /agreements/"+id+"/cancel", "", "Agreement", nil)
		expectAgreement(h, id, "CANCELLED")
		h.run("config", "apply", withoutGrant)
	})
}
