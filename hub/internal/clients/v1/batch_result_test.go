package v1

import (
	"context"
	"errors"
	"net/http/httptest"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

func TestATenantDownloadsTwoResultsAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := batches{&API{}}
		download := func(tenantID string) (finish func(), err error) {
			ctx, finish := context.WithCancel(t.Context())
			request := httptest.NewRequestWithContext(ctx, "GET", "/", nil)
			return finish, h.awaitDownloadSlot(&rest.Request{Request: request, Tenant: tenant.Tenant{ID: tenantID}})
		}
		finishFirst, first := download("green")
		_, second := download("green")
		_, ofOther := download("blue")
		if err := errors.Join(first, second, ofOther); err != nil {
			t.Fatal(err)
		}
		_, third := download("green")
		if problem, _ := errors.AsType[*rest.Problem](third); problem == nil || problem.Code != rest.TooManyRequests {
			t.Errorf("the third download gets %v", third)
		}
		finishFirst()
		if _, err := download("green"); err != nil {
			t.Errorf("after the first has ended: %v", err)
		}
	})
}
