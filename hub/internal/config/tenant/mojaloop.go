package tenant

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
)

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
	TLS netconf.Certificates `koanf:"tls"`
	// OAuth gets the token for the hub's gateway; empty sends none.
	OAuth netconf.OAuth `koanf:"oauth"`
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
	OAuth netconf.OAuth `koanf:"oauth"`
	// TLS is the client certificate for it, and its CA.
	TLS netconf.Certificates `koanf:"tls"`
	// RotateDays is the age in days at which the hub replaces its signing key with one derived from signKey; 0 is never.
	RotateDays int `koanf:"rotateDays" setting:"public"`
	// RotateAt is the time of day of a rotation, after midnight UTC, e.g. 2h30m. Outgoing payments wait for about two minutes then.
	RotateAt time.Duration `koanf:"rotateAt"`
	// Propagation is the time that the other participants need to learn a new key; 0 is 90 s.
	Propagation time.Duration `koanf:"propagation"`
}

// FormatISO20022 is the value of mojaloop.format for a scheme that uses ISO 20022 messages.
const FormatISO20022 = "iso20022"

func (m Mojaloop) validateFormat(reject rejecter) {
	if m.Format != FormatISO20022 {
		return
	}
	if m.Version != "" && m.Version != "2.0" {
		reject("it has mojaloop.version %s, and ISO 20022 needs 2.0: remove the setting", m.Version)
	}
	if m.ILP != "" && m.ILP != "v4" {
		reject("it has mojaloop.ilp %s, and ISO 20022 needs v4: remove the setting", m.ILP)
	}
}

func (m Mojaloop) validateRotation(reject rejecter) {
	const maxDays = 3650
	c := m.ConnectionManager
	if c.RotateDays < 0 || c.RotateDays > maxDays {
		reject("mojaloop.connectionManager.rotateDays is not from 0 to %d", maxDays)
	}
	if c.RotateDays > 0 && (c.URL == "" || m.SignKey == "") {
		reject("it rotates its key without mojaloop.signKey or mojaloop.connectionManager.url")
	}
	if c.RotateAt < 0 || c.RotateAt >= 24*time.Hour || c.RotateAt%time.Second != 0 {
		reject("mojaloop.connectionManager.rotateAt is not whole seconds below 24h")
	}
	if c.Propagation < 0 || c.Propagation > time.Hour {
		reject("mojaloop.connectionManager.propagation is not from 0 to 1h")
	}
}

func (m Mojaloop) validateProviders(reject rejecter) {
	for _, provider := range m.FXProviders {
		if provider.FSPID == "" || len(provider.Currencies) == 1 {
			reject("it has an entry in mojaloop.fxProviders that has no fspId, or only one currency")
		}
	}
}

// FSPID is the tenant's name in its Mojaloop scheme.
func (t Tenant) FSPID() string { return cmp.Or(t.Mojaloop.FSPID, t.ID) }
