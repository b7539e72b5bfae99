package cli

import (
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/hub/internal/cli/develop"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestSimFineract(t *testing.T) {
	at := func(url string) ams.System {
		system, err := fineract.New(fineract.Options{
			URL: url + fineractdouble.Root, Tenant: develop.FineractTenant, User: develop.FineractUser, Password: develop.FineractPassword,
			Notes: guard.NewMemory(),
		})
		if err != nil {
			t.Fatal(err)
		}
		return system
	}
	url := startSimulator(t, "fineract")
	holdsOnce(t, url, "unanswered", "fineract/prepare", at(url))
	looksUpAgain(t, "fineract", at)
}
