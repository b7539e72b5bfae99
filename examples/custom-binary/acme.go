package main

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/adapters/ams"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/hub"
)

type acmeSettings struct {
	URL    string `koanf:"url" setting:"url"`
	APIKey string `koanf:"apiKey" setting:"secret"`
}

// openAcme connects a core that serves the REST contract behind an API key. For another protocol, implement guard.Core and return
// guard.New(core, tenant.Notes, nil).
func openAcme(tenant hub.Tenant, s acmeSettings) (ams.System, error) {
	if s.APIKey == "" {
		return nil, errors.New("apiKey is missing")
	}
	return amshttp.New(amshttp.Options{URL: s.URL, Notes: tenant.Notes, HTTP: &http.Client{Transport: apiKey(s.APIKey)}})
}

type apiKey string

// RoundTrip adds the key to a request.
func (key apiKey) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-API-Key", string(key))
	return http.DefaultTransport.RoundTrip(r)
}
