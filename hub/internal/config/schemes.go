package config

import "time"

// Mojaloop is a tenant's part in a Mojaloop scheme. Its own endpoints are below scheme.listen.
type Mojaloop struct {
	// FSPID is the tenant's name in the scheme; empty is its ID.
	FSPID string `koanf:"fspId" setting:"public"`
	// Hub is the scheme's address; in payhub dev, empty is a simulated scheme.
	Hub string `koanf:"hub" setting:"url"`
	// HubIDs are the FSPIOP-Source names of the switch and its proxies, which may report on any payment; default switch and Hub.
	HubIDs []string `koanf:"hubIds" setting:"public"`
	// Format is the scheme's message format: fspiop (the default) or iso20022, which implies version 2.0 and ILP v4.
	Format string `koanf:"format" setting:"public"`
	// Version is the preferred FSPIOP version: 1.0, 1.1 (the default) or 2.0. If the switch rejects it for a resource, another is used.
	Version string `koanf:"version" setting:"public"`
	// Flows selects the flows that receive the scheme's messages: payhub or phee (Payment Hub EE's). The default is phee if the
	// payment-transfer flow's id starts with PayerFundTransfer or payer-fund-transfer.
	Flows string `koanf:"flows" setting:"public"`
	// ILP is the packet version in the tenant's quotes: v1 (the default) or v4. Both are accepted, and earlier quotes stay valid after a
	// change.
	ILP string `koanf:"ilp" setting:"public"`
	// Secret derives fulfilments and needs at least 32 bytes; if empty, one is generated in the data folder.
	Secret string `koanf:"secret" setting:"secret"`
	// SignKey is the file of the private key that requests are signed with, reread every ten seconds.
	SignKey string `koanf:"signKey" setting:"file"`
	// VerifyKeys is the folder of the other participants' public keys, NAME.pem each.
	VerifyKeys string `koanf:"verifyKeys" setting:"file"`
	// ConnectionManager provides the other participants' current keys, besides those in VerifyKeys.
	ConnectionManager ConnectionManager `koanf:"connectionManager"`
	// Unsigned states that the scheme does not sign. Otherwise signKey is required, and verifyKeys or connectionManager.
	Unsigned bool `koanf:"unsigned"`
	// UnsignedParties accepts PUT /parties without a signature, as Mojaloop's reference SDK sends it by default.
	UnsignedParties bool `koanf:"unsignedParties"`
	// TLS is the client certificate for the switch, and the switch's CA.
	TLS Certificates `koanf:"tls"`
	// OAuth gets the token for the hub's gateway; empty sends none.
	OAuth OAuth `koanf:"oauth"`
	// Reserve responds to a transfer with RESERVED instead of COMMITTED. The default is true in flows with legs, and false in others.
	Reserve *bool `koanf:"reserve"`
	// MaxFeePercent is the highest fee that a payee's DFSP may add to a RECEIVE amount, in percent of it; 0 is 10.
	MaxFeePercent int `koanf:"maxFeePercent" setting:"public"`
	// FXProviders are the participants that convert currencies, in order of preference; without a match the switch is queried for one.
	FXProviders []FXProvider `koanf:"fxProviders" setting:"public"`
	// Expiry is the time until an outgoing transfer expires (expirySeconds); 0 is 30 s.
	Expiry time.Duration `koanf:"expiry"`
	// Passwords is the webhook that delivers one-time passwords to payers, signed with connectors.webhook.key; empty disables them.
	Passwords string `koanf:"passwords" setting:"url"`
}

// FXProvider is a participant of a Mojaloop scheme that converts currencies.
type FXProvider struct {
	// FSPID is the provider's name in the scheme.
	FSPID string `koanf:"fspId"`
	// Currencies are those that it converts between; empty is all.
	Currencies []string `koanf:"currencies"`
}

// ConnectionManager is a Mojaloop scheme's service for keys and certificates.
type ConnectionManager struct {
	// URL is its API, e.g. https://mcm.example/api; empty is none.
	URL string `koanf:"url" setting:"url"`
	// OAuth gets its token; empty sends none.
	OAuth OAuth `koanf:"oauth"`
	// TLS is the client certificate for it, and its CA.
	TLS Certificates `koanf:"tls"`
	// RotateDays is the age in days at which the hub replaces its signing key with one derived from signKey; 0 is never.
	RotateDays int `koanf:"rotateDays" setting:"public"`
	// RotateAt is the time of day of a rotation, after midnight UTC, e.g. 2h30m. Outgoing payments wait for about two minutes then.
	RotateAt time.Duration `koanf:"rotateAt"`
	// Propagation is the time that the other participants need to learn a new key; 0 is 90 s.
	Propagation time.Duration `koanf:"propagation"`
}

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
	OAuth OAuth `koanf:"oauth"`
	// Limits apply to the provider, like accountSystem.limits.
	Limits Limits `koanf:"limits" setting:"public"`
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
	Limits Limits `koanf:"limits" setting:"public"`
}
