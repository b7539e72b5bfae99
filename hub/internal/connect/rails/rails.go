// Package rails opens the tenants' rails from their settings.
package rails

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/execution/places"
)

// Entry is what a kind of rail is given beside its settings.
type Entry struct {
	Tenant, ID string
	Node       connect.Node
	// Tokens lets all of a cluster's clients of one M-PESA app use one token.
	Tokens mpesa.ShareTokens
}

// Configure validates the keys that every kind of rail has, and gives them to its place.
func Configure(c *places.Configured, r tenant.Rail) (err error) {
	if r.LowBalance != "" {
		value, currency, _ := strings.Cut(r.LowBalance, " ")
		if c.LowBalance, err = money.Parse(value, currency); err != nil {
			return errors.New(`lowBalance must be an amount with its currency, such as "50000 KES"`)
		}
	}
	c.Rows = places.StatementRows(r.StatementRows)
	if err := c.Rows.Validate(); err != nil {
		return err
	}
	c.References, err = referencesOf(r.References)
	return err
}

func referencesOf(written tenant.References) (places.References, error) {
	references := places.References{Decision: written.Decision}
	for i, rule := range written.Rules {
		match, err := regexp.Compile("(?i)^(?:" + rule.Match + ")$")
		if err != nil || rule.Account == "" {
			return references, fmt.Errorf("references: rule %d needs a regular expression in match, and an account such as loan-$1", i+1)
		}
		references.Rules = append(references.Rules, places.Rule{Match: match, Account: rule.Account, PartyType: rule.PartyIDType})
	}
	return references, nil
}

const minIncomingKey = 32

// IncomingKeys resolves the keys of a rail. A key is all that the address of a rail's own handler has, so taken holds each one once.
// mayBeShort is for a simulated rail.
func IncomingKeys(n connect.Node, r tenant.Rail, opened rail.Rail, mayBeShort bool, taken map[string]bool) (keys []string, err error) {
	_, listens := opened.(rail.Listener)
	for _, written := range r.IncomingKeys {
		key, err := secret.Resolve(context.Background(), n.Connectors.SecretSource(), written, nil)
		switch {
		case err != nil:
			return nil, fmt.Errorf("incomingKeys: %w", err)
		case len(key) < minIncomingKey && !mayBeShort:
			return nil, fmt.Errorf("incomingKeys: a key needs at least %d characters (openssl rand -hex 32 makes one)", minIncomingKey)
		case listens && taken[key]:
			return nil, fmt.Errorf("incomingKeys: a rail of the kind %s needs keys of its own", r.Kind)
		}
		taken[key] = taken[key] || listens
		keys = append(keys, key)
	}
	return keys, nil
}
