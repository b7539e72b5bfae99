package tenant

import (
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
)

// Beneficiaries is the directory that resolves the names in a tenant's orders.
type Beneficiaries struct {
	// Programs are those that callers name by X-Program-ID.
	Programs []Program `koanf:"programs" setting:"public"`
	// BeneficiaryTypes, such as PERSONAL_ID, are the types of the payees that the adapter resolves in every transfer and batch.
	BeneficiaryTypes []string `koanf:"beneficiaryTypes" setting:"public"`
	// URL is the address of the adapter.
	URL string `koanf:"url" setting:"url"`
	// Timeout bounds one request, which has up to 500 beneficiaries; 5 s.
	Timeout time.Duration `koanf:"timeout"`
	// OAuth gets the adapter's tokens by the client credentials grant.
	OAuth netconf.OAuth `koanf:"oauth"`
	// Scopes are requested with the OAuth token.
	Scopes []string `koanf:"scopes" setting:"public"`
	// TLS is the client certificate, and the CA of the adapter and its token endpoint.
	TLS netconf.Certificates `koanf:"tls"`
}

// Program is a programme that pays beneficiaries.
type Program struct {
	// ID is the value of X-Program-ID.
	ID string `koanf:"id" identity:"true"`
	// Account pays the orders and rows that name no payer.
	Account string `koanf:"account"`
	// PartyIDType is the type of account, such as MSISDN; the default is ACCOUNT_ID.
	PartyIDType string `koanf:"partyIdType"`
	// BeneficiaryTypes are resolved in this programme only, beside those of the directory.
	BeneficiaryTypes []string `koanf:"beneficiaryTypes"`
}
