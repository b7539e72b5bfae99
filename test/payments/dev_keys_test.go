//go:build integration || slow

package payments_test

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheSandboxRequiresItsKeyOnlyForThePaymentAPI(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		data := hubtest.NewDataFolder(t)
		p := dev.Start(t, data, "--keys")
		secret, err := os.ReadFile(data + "/shop.key")
		if err != nil {
			t.Fatal(err)
		}
		key := strings.TrimSpace(string(secret))
		for _, c := range []struct {
			path, key string
			want      int
		}{
			{"/v1/payments", "", http.StatusUnauthorized},
			{"/v1/payments", "garbage", http.StatusUnauthorized},
			{"/channel/txnState/1", "", http.StatusUnauthorized},
			{"/v1/payments", key, http.StatusOK},
			{"/v1/accounts/ACCOUNT_ID/green-shop/balance", key, http.StatusOK},
			{"/v1/accounts/ACCOUNT_ID/green-fees/balance", key, http.StatusNotFound},
			{"/v1/openapi.yaml", "", http.StatusOK},
			{"/api/v1/transfers", "", http.StatusOK},
		} {
			var header []string
			if c.key != "" {
				header = []string{"Authorization: Bearer " + c.key}
			}
			if got := p.Ask(http.MethodGet, c.path, "", header...); got.Status != c.want {
				t.Errorf("%s with the key %q gets %d %s, want %d", c.path, c.key, got.Status, got.Body, c.want)
			}
		}
	})
}
