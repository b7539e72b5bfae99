package server

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/hub/internal/config"
)

// Each system of a tenant has the limits that are set for it, and none without.
func TestSystemsOfTenantsHaveTheirLimits(t *testing.T) {
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer down.Close()
	tenant := func(id, kind string, failures int) any {
		limits := map[string]any{"failures": failures}
		return map[string]any{
			"id":            id,
			"accountSystem": map[string]any{"kind": kind, "url": down.URL, "tenant": "t", "user": "u", "limits": limits},
			"gsma":          map[string]any{"url": down.URL, "limits": limits},
			"mpesa": map[string]any{
				"url": down.URL, "callbackUrl": down.URL, "shortcode": "1", "passkey": "p", "consumerKey": "k", "consumerSecret": "s", "limits": limits,
			},
		}
	}
	load := func(tenants ...any) (*config.Loaded, error) {
		return config.Load(config.Sources{Defaults: map[string]any{"hub.tenants": tenants}, Validate: ValidateTenants})
	}
	if _, err := load(tenant("green", "blnk", -1)); err == nil || !strings.Contains(err.Error(), "gsma.limits") {
		t.Errorf("a negative limit: %v", err)
	}
	loaded, err := load(tenant("green", "fineract", 1), tenant("blue", "blnk", 1), tenant("free", "fineract", 0))
	if err != nil {
		t.Fatal(err)
	}
	h := testHost(t, loaded)
	accounts, err1 := h.accountSystems()
	providers, err2 := h.phee.Wallets()
	businesses, err3 := h.phee.Businesses()
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"green", "blue", "free"} {
		account, _ := accounts(id)
		provider, _ := providers(id)
		business, _ := businesses(id)
		for name, read := range map[string]func(context.Context) error{
			"accountSystem": func(ctx context.Context) error { return account.Balance(ctx, "a").Err() },
			"gsma":          provider.(*gsma.Client).Health,
			"mpesa":         business.(*mpesa.Client).Health,
		} {
			first, second := read(t.Context()), read(t.Context())
			if errors.Is(first, limit.ErrOpen) || errors.Is(second, limit.ErrOpen) == (id == "free") {
				t.Errorf("%s of %s: %v, then %v", name, id, first, second)
			}
		}
	}
}
