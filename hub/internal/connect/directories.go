package connect

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	resolver "github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/internal/platform/oauth"
)

// Directories returns the directories of all tenants. It sends no request. isMocked leaves out those that have an adapter.
func (n Node) Directories(isMocked bool) (resolver.Set, error) {
	all := resolver.Set{}
	for _, t := range n.Hub.Tenants {
		d, err := n.openDirectory(t.ID, t.Directory, isMocked)
		if err != nil {
			return nil, TenantFailure(t.ID, fmt.Errorf("directory: %w", err))
		}
		all[t.ID] = d
	}
	return all, nil
}

func (n Node) openDirectory(tenantID string, c tenant.Beneficiaries, isMocked bool) (d resolver.Directory, err error) {
	d, err = DirectoryOf(c)
	if err != nil || c.URL == "" {
		return d, err
	}
	if isMocked {
		return resolver.Directory{}, nil
	}
	d.Adapter, err = n.openDirectoryAdapter(tenantID, c)
	return d, err
}

// DirectoryOf validates a tenant's directory, and returns it without its adapter.
func DirectoryOf(c tenant.Beneficiaries) (resolver.Directory, error) {
	d := resolver.Directory{Programs: map[string]resolver.Program{}, BeneficiaryTypes: c.BeneficiaryTypes}
	for _, p := range c.Programs {
		if _, twice := d.Programs[p.ID]; twice {
			return d, fmt.Errorf("the programme %q occurs twice", p.ID)
		}
		program := resolver.Program{BeneficiaryTypes: p.BeneficiaryTypes}
		if p.Account != "" {
			program.Payer = contract.Party{Type: cmp.Or(p.PartyIDType, "ACCOUNT_ID"), ID: p.Account}
			if err := intake.CheckIdentifier("partyIdType", program.Payer.Type, "account", p.Account).Err(); err != nil {
				return d, fmt.Errorf("the programme %q: %w", p.ID, err)
			}
		}
		d.Programs[p.ID] = program
	}
	return d, d.Validate(c.URL != "")
}

func (n Node) openDirectoryAdapter(tenantID string, c tenant.Beneficiaries) (_ *resolver.Adapter, err error) {
	for _, text := range []*string{&c.URL, &c.OAuth.TokenURL, &c.OAuth.ClientID, &c.OAuth.ClientSecret} {
		if *text, err = secret.Resolve(context.Background(), n.Connectors.SecretSource(), *text, nil); err != nil {
			return nil, err
		}
	}
	connection := tenant.AccountSystem{URL: c.URL, OAuth: c.OAuth, Scopes: c.Scopes, TLS: c.TLS}
	client, tokenClient, err := n.AdapterClients(tenantID, "directory of "+tenantID, connection)
	if err != nil {
		return nil, err
	}
	var tokens *oauth.Source
	if credentials := ClientCredentials(connection); credentials != nil {
		tokens = oauth.NewSource(oauth.ClientCredentials(credentials, tokenClient), time.Now)
	}
	return resolver.NewAdapter(c.URL, client, tokens, c.Timeout), nil
}
