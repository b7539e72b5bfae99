package payments

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// AccountCommand builds `payhub account`.
func AccountCommand(a *kit.App) *cobra.Command {
	return kit.Group("account", "manage the accounts of a tenant's built-in ledger", "  payhub account list --tenant greenbank",
		accountListCommand(a), accountOpenCommand(a), accountFundCommand(a), accountSetCommand(a),
		accountAction(a, "block", "make an account reject new payments", "", nil),
		accountAction(a, "unblock", "let a blocked account pay and be paid again", "", nil))
}

func accountListCommand(a *kit.App) *cobra.Command {
	c := kit.ListCommand(a, kit.ListOf[backoffice.LedgerAccount]{
		What: "account list", Short: "list accounts with their balances", Example: "  payhub account list --tenant greenbank",
		Path:    "/api/v1/ledgers/{tenant}/accounts",
		Heading: []string{"ACCOUNT", "HOLDER", "STATUS", "BALANCE", "HELD", "ALIASES", "ATTRIBUTES"},
		Row: func(s *backoffice.LedgerAccount) []string {
			var aliases []string
			for _, alias := range s.Aliases {
				aliases = append(aliases, alias.Type+":"+alias.Identifier)
			}
			var attributes []string
			for _, name := range slices.Sorted(maps.Keys(s.Attributes)) {
				attributes = append(attributes, name+"="+s.Attributes[name])
			}
			balance := s.Balance + " " + s.Currency
			return []string{s.Account, s.Holder, string(s.Status), balance, s.Held, strings.Join(aliases, " "), strings.Join(attributes, " ")}
		},
	})
	c.SuggestFor = []string{"balance", "balances"}
	return kit.RequireFlag(c, "tenant", "the tenant that keeps the ledger")
}

// accountAction makes a command that posts an operator's action on one account.
func accountAction(
	a *kit.App, verb, short, example string, body func(c *cobra.Command, account string) (map[string]any, error),
) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: verb + " ACCOUNT", Short: short, Args: kit.Arguments(1, 1, "one account"),
		Example: fmt.Sprintf("  payhub account %s ada-1 --tenant greenbank %s--reason 'ticket 4711'", verb, example),
		RunE: func(c *cobra.Command, args []string) (err error) {
			var fields map[string]any
			if body != nil {
				if fields, err = body(c, args[0]); err != nil {
					return err
				}
			}
			path := "/api/v1/ledgers/" + url.PathEscape(kit.FlagText(c, "tenant")) + "/accounts"
			if verb != "open" {
				path += "/" + url.PathEscape(args[0]) + "/" + verb
			}
			return a.Perform(c.Context(), "account "+verb, path, o, fields)
		},
	}
	o.AddTo(c)
	return kit.RequireFlag(c, "tenant", "the tenant that keeps the ledger")
}

func accountOpenCommand(a *kit.App) *cobra.Command {
	var written []string
	c := accountAction(a, "open", "open an empty account", "--holder 'Ada Obi' --currency USD --alias MSISDN:27710100001 ",
		func(c *cobra.Command, account string) (map[string]any, error) {
			var aliases []contract.AccountAlias
			for _, alias := range written {
				kind, id, ok := strings.Cut(alias, ":")
				if !ok {
					return nil, kit.Usage("account open", fmt.Sprintf("--alias %q has no type", alias), "write it as MSISDN:27710100001")
				}
				aliases = append(aliases, contract.AccountAlias{Type: strings.ToUpper(kind), Identifier: id})
			}
			return map[string]any{
				"account": account, "displayName": kit.FlagText(c, "holder"), "currency": kit.FlagText(c, "currency"), "aliases": aliases,
			}, nil
		})
	c.Flags().StringArrayVar(&written, "alias", nil, "alias by which payments find the account, as TYPE:IDENTIFIER; at least one")
	kit.RequireFlag(c, "holder", "the holder's name")
	return kit.RequireFlag(c, "currency", "currency, such as USD")
}

func accountFundCommand(a *kit.App) *cobra.Command {
	c := accountAction(a, "fund", "add money from outside the hub to an account", "--amount 100.00 --currency USD --reference deposit-17 ",
		func(c *cobra.Command, _ string) (map[string]any, error) {
			return map[string]any{
				"amount":    contract.Amount{Value: kit.FlagText(c, "amount"), Currency: kit.FlagText(c, "currency")},
				"reference": kit.FlagText(c, "reference"),
			}, nil
		})
	kit.RequireFlag(c, "amount", "amount, such as 100.00")
	kit.RequireFlag(c, "currency", "currency, such as USD")
	return kit.RequireFlag(c, "reference", "your id of the deposit; each reference funds once")
}

func accountSetCommand(a *kit.App) *cobra.Command {
	var written []string
	c := accountAction(a, "set", "replace the attributes of an account, such as its KYC tier", "--attribute tier=2 ",
		func(*cobra.Command, string) (map[string]any, error) {
			attributes := map[string]string{}
			for _, pair := range written {
				name, value, hasValue := strings.Cut(pair, "=")
				if _, isRepeated := attributes[name]; !hasValue || isRepeated {
					return nil, kit.Usage("account set", fmt.Sprintf("--attribute %q has no value, or repeats a name", pair), "write it as tier=2")
				}
				attributes[name] = value
			}
			return map[string]any{"accountAttributes": attributes}, nil
		})
	c.Flags().StringArrayVar(&written, "attribute", nil, "attribute as NAME=VALUE; give the flag once for each, or not at all to remove them")
	return c
}
