package rails

import (
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

type iso20022Rail struct {
	iso20022.Settings `koanf:",squash"`
	Connection        connection `koanf:",squash"`
}

// ISO20022 is the kind iso20022.
func ISO20022(e Entry, s iso20022Rail) (_ rail.Rail, err error) {
	options := iso20022.Options{Now: time.Now}
	if s.HTTPS.URL == "" {
		if s.Connection.TLS.On() || s.Connection.Limits != (netconf.Limits{}) {
			return nil, errors.New("tls and limits apply only to https")
		}
		return iso20022.New(s.Settings, options)
	}
	bank := tenant.AccountSystem{URL: s.HTTPS.URL, TLS: s.Connection.TLS, Limits: s.Connection.Limits}
	bank.OAuth.TokenURL, bank.OAuth.ClientID = s.HTTPS.OAuth.TokenURL, s.HTTPS.OAuth.ClientID
	options.HTTP, options.TokenHTTP, err = e.Node.AdapterClients(e.Tenant, "rail "+e.ID+" of "+e.Tenant, bank)
	if err != nil {
		return nil, err
	}
	return iso20022.New(s.Settings, options)
}
