package payments

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/payment"
)

// PlaceCommand builds `payhub place`.
func PlaceCommand(a *kit.App) *cobra.Command {
	return kit.Group("place", "watch account systems and rails, confirm that one has moved, and resume a ledger", "  payhub place list",
		placeListCommand(a), placeConfirmMoveCommand(a), placeResumeLedgerCommand(a))
}

func placeListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[backoffice.Place]{
		What: "place list", Short: "list each place's backlog in the hub, and its health as one node sees it",
		Example: "  payhub place list", Path: "/api/v1/places",
		Heading: []string{"PLACE", "KIND", "STATE ON THIS NODE", "BACKLOG", "OLDEST WAITING", "ACCEPTED", "LAST ERROR ON THIS NODE"},
		Row:     placeRow,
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

func placeConfirmMoveCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "confirm-move TENANT[/RAIL]", Short: "let open payments continue at the new address of an account system or a rail",
		Args: kit.Arguments(1, 1, "one place, as payhub place list names it"),
		Example: "  payhub place confirm-move greenbank --reason 'the core has a new host name'\n" +
			"  payhub place confirm-move greenbank/acme --reason 'the adapter has a new host name'",
		RunE: func(c *cobra.Command, args []string) error {
			tenant, rail, _ := strings.Cut(args[0], "/")
			if rail == "" { // "greenbank/" must not confirm the account system
				tenant = args[0]
			}
			path := "/api/v1/places/" + url.PathEscape(tenant) + "/confirm-move"
			return a.Perform(c.Context(), "place confirm-move", path, o, map[string]any{"rail": rail})
		},
	}
	o.AddTo(c)
	return c
}

func placeResumeLedgerCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	var acceptLoss bool
	c := &cobra.Command{
		Use: "resume-ledger TENANT", Short: "repair a built-in ledger that was set back, and let its payments continue",
		Args: kit.Arguments(1, 1, "one tenant"),
		Example: "  payhub place resume-ledger greenbank --reason 'the database was restored' --dry-run\n" +
			"  payhub place resume-ledger greenbank --accept-loss --reason 'the rest was posted by hand'",
		RunE: func(c *cobra.Command, args []string) error {
			decision := contract.DecideRepair
			if acceptLoss {
				decision = contract.DecideAcceptLoss
			}
			path := "/api/v1/ledgers/" + url.PathEscape(args[0]) + "/resume"
			return a.Perform(c.Context(), "place resume-ledger", path, o, map[string]any{"decision": decision})
		},
	}
	o.AddTo(c)
	c.Flags().BoolVar(&acceptLoss, "accept-loss", false, "write nothing, and continue with the ledger as it is, compared or not")
	return c
}
