package phee

import (
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/netconf"
)

// GSMA is a mobile money provider with the GSMA Mobile Money API.
type GSMA struct {
	// URL is the provider's API, e.g. https://provider.example/v1.2/mm; empty is none.
	URL string `koanf:"url" setting:"url"`
	// CallbackURL is where the provider reaches this hub's listener callbacks.listen; empty polls for results.
	CallbackURL string `koanf:"callbackUrl" setting:"url"`
	// APIKey and ClientID are sent when set (X-API-Key, X-Client-Id).
	APIKey   string `koanf:"apiKey" setting:"secret"`
	ClientID string `koanf:"clientId" setting:"user"`
	// OAuth gets the bearer token for the provider; empty sends none.
	OAuth netconf.OAuth `koanf:"oauth"`
	// Limits apply to the provider, like accountSystem.limits.
	Limits netconf.Limits `koanf:"limits" setting:"public"`
}

// MPESA is a business at M-PESA's Daraja API. All of it is needed where there is a URL.
type MPESA struct {
	// URL is the API, e.g. https://api.safaricom.co.ke; empty is none.
	URL string `koanf:"url" setting:"url"`
	// CallbackURL is where M-PESA reaches this hub's listener callbacks.listen.
	CallbackURL string `koanf:"callbackUrl" setting:"url"`
	// Shortcode is the business that is paid, Passkey its secret for pushes.
	Shortcode string `koanf:"shortcode" setting:"public"`
	Passkey   string `koanf:"passkey" setting:"secret"`
	// Till is the Buy Goods till that is paid, with Shortcode as its store or head office number; empty is a Pay Bill.
	Till string `koanf:"till" setting:"public"`
	// ConsumerKey and ConsumerSecret are exchanged for bearer tokens.
	ConsumerKey    string `koanf:"consumerKey" setting:"secret"`
	ConsumerSecret string `koanf:"consumerSecret" setting:"secret"`
	// Limits apply to M-PESA, like accountSystem.limits.
	Limits netconf.Limits `koanf:"limits" setting:"public"`
}

// MobileCollections is the retired flow of collections. A request completes it with the scheme that it names.
const MobileCollections = "mobile-{scheme}-collection"

// DefaultFlow returns the retired flow that pays through the provider; "" without one. No built-in flow replaces it. An order is routed to
// it as before, so that a repeat finds its payment. A new order is rejected until the tenant binds a flow.
func (g GSMA) DefaultFlow() string {
	if g.URL == "" {
		return ""
	}
	return flows.GSMATransfer
}

// DefaultFlow is like [GSMA.DefaultFlow], for collections.
func (m MPESA) DefaultFlow() string {
	if m.URL == "" {
		return ""
	}
	return MobileCollections
}

// ProviderRails are the names of the providers in a day's journal.
var ProviderRails = []string{"mpesa", "mojaloop", "scheme"}
