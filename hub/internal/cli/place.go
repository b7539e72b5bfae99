package cli

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/payment"
)

func placeCommand(a *app) *cobra.Command {
	return group("place", "watch account systems and rails, confirm that one has moved, and resume a ledger", "  payhub place list",
		placeListCommand(a), placeConfirmMoveCommand(a), placeResumeLedgerCommand(a))
}

func placeListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[backoffice.Place]{
		what: "place list", short: "list each place's backlog in the hub, and its health as one node sees it",
		example: "  payhub place list", path: "/api/v1/places",
		heading: []string{"PLACE", "KIND", "STATE ON THIS NODE", "BACKLOG", "OLDEST WAITING", "ACCEPTED", "LAST ERROR ON THIS NODE"},
		row:     placeRow,
	})
}

func placeRow(p *backoffice.Place) []string {
	backlog := strconv.Itoa(p.Backlog)
	if p.Partial {
		backlog += " or more"
	}
	var oldest, accepted string
	if p.Oldest != nil {
		oldest, accepted = p.Oldest.TransactionID, p.Oldest.AcceptedAt.Format(time.RFC3339)
	}
	lastError := p.LastError
	if !p.LastErrorAt.IsZero() {
		lastError = p.LastErrorAt.Format(time.RFC3339) + " " + p.LastError
	}
	at := payment.Place{Tenant: p.Tenant, Rail: p.Rail, System: p.System}
	return []string{at.String(), p.Kind, p.State, backlog, oldest, accepted, lastError}
}

func placeConfirmMoveCommand(a *app) *cobra.Command {
	var o act
	c := &cobra.Command{
		Use: "confirm-move TENANT[/RAIL]", Short: "let open payments continue at the new address of an account system or a rail",
		Args: arguments(1, 1, "one place, as payhub place list names it"),
		Example: "  payhub place confirm-move greenbank --reason 'the core has a new host name'\n" +
			"  payhub place confirm-move greenbank/acme --reason 'the adapter has a new host name'",
		RunE: func(c *cobra.Command, args []string) error {
			tenant, rail, _ := strings.Cut(args[0], "/")
			if rail == "" { // "greenbank/" must not confirm the account system
				tenant = args[0]
			}
			path := "/api/v1/places/" + url.PathEscape(tenant) + "/confirm-move"
			return a.perform(c.Context(), "place confirm-move", path, o, map[string]any{"rail": rail})
		},
	}
	o.flags(c)
	return c
}

func placeResumeLedgerCommand(a *app) *cobra.Command {
	var o act
	var acceptLoss bool
	c := &cobra.Command{
		Use: "resume-ledger TENANT", Short: "repair a built-in ledger that was set back, and let its payments continue",
		Args: arguments(1, 1, "one tenant"),
		Example: "  payhub place resume-ledger greenbank --reason 'the database was restored' --dry-run\n" +
			"  payhub place resume-ledger greenbank --accept-loss --reason 'the rest was posted by hand'",
		RunE: func(c *cobra.Command, args []string) error {
			decision := contract.DecideRepair
			if acceptLoss {
				decision = contract.DecideAcceptLoss
			}
			path := "/api/v1/ledgers/" + url.PathEscape(args[0]) + "/resume"
			return a.perform(c.Context(), "place resume-ledger", path, o, map[string]any{"decision": decision})
		},
	}
	o.flags(c)
	c.Flags().BoolVar(&acceptLoss, "accept-loss", false, "write nothing, and continue with the ledger as it is")
	return c
}
