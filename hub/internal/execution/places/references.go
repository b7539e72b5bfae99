package places

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/internal/payment"
)

// References maps what a customer has typed to an account. The zero value takes the text as the account's id.
type References struct {
	Rules []Rule
	// Decision is asked if no rule matches.
	Decision string
}

// Rule maps the references that match a pattern.
type Rule struct {
	// Match is applied to the reference in upper case and without spaces.
	Match *regexp.Regexp
	// Account is a template such as loan-$1. With PartyType it is an alias that the account system looks up, and otherwise an account's id.
	Account, PartyType string
}

// AsTyped quotes an identifier that cannot be sent to an account system. It then matches no account, and its money goes to suspense.
func AsTyped(id string) string {
	unprintable := !utf8.ValidString(id) || strings.ContainsFunc(id, func(r rune) bool { return !unicode.IsPrint(r) })
	if strings.TrimSpace(id) == "" || id == "." || id == ".." || unprintable {
		return strconv.QuoteToASCII(id)
	}
	return id
}

// Payee returns whom an incoming payment is for: the id of an account, or else a party. A reference that maps to neither is quoted. It
// then matches no account, so its money goes to suspense and the operator sees what was typed.
func (c *Configured) Payee(ctx context.Context, in rail.Incoming) (account string, party contract.Party) {
	references := c.References
	if len(references.Rules) == 0 && references.Decision == "" {
		return in.Account, party
	}
	normal := strings.ToUpper(strings.Join(strings.Fields(in.Account), ""))
	for _, rule := range references.Rules {
		match := rule.Match.FindStringSubmatchIndex(normal)
		if match == nil {
			continue
		}
		account = string(rule.Match.ExpandString(nil, rule.Account, normal, match))
		if rule.PartyType != "" {
			return "", contract.Party{Type: rule.PartyType, ID: account}
		}
		return account, party
	}
	if references.Decision != "" {
		input := decision.ReferenceInput(c.Place.Rail, normal, in.Payer, payment.Wire(in.Amount))
		if err := decision.Evaluate(ctx, c.Engine.Gateway(), references.Decision, input, &account); err != nil {
			c.Log.Warn("an incoming payment has no account, because its decision has no result", "error", err)
		}
	}
	if account == "" {
		return strconv.Quote(in.Account), party
	}
	return account, party
}
