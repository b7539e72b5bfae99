package backups

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	restoredwork "github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/server"
)

const recoverName = "backup recover"

func (b *backupClient) recoverCommand() *cobra.Command {
	var store, since string
	var nothing, direct bool
	var action kit.ActionFlags
	c := &cobra.Command{
		Use: "recover", Short: "bring what happened since a backup into the restored cluster", Args: kit.NoArguments,
		Long: "After a restore, earlier payments and batches wait for this action. It reads the previous store, and brings back\n" +
			"the payments, batches, refunds and cancellations that the backup lacks. Run it before callers reach the cluster. It can be repeated.",
		Example: "  payhub backup recover --reason 'restored after the fire' --watch\n" +
			"  payhub backup recover --nothing --reason 'the hub was stopped after the backup'",
		RunE: func(c *cobra.Command, _ []string) error {
			if direct && !nothing {
				return kit.Usage(recoverName, "--direct needs --nothing", "to recover without operators, give --store and --since")
			}
			if direct {
				return b.skipRecovery(c.Context())
			}
			if nothing {
				return b.App.Perform(c.Context(), recoverName, "/api/v1/recovery/skip", action, nil)
			}
			if store == "" && since == "" {
				return b.App.Perform(c.Context(), recoverName, "/api/v1/recovery", action, nil)
			}
			taken, err := time.Parse(time.RFC3339, since)
			if err != nil || taken.After(time.Now()) {
				return kit.Usage(recoverName, "--since must be a time in the past, such as 2026-03-01T04:00:00Z", "use TAKEN of payhub backup list")
			}
			if store == "" {
				return b.App.Perform(c.Context(), recoverName, "/api/v1/recovery", action, map[string]any{"since": taken})
			}
			return b.recoverPayments(c.Context(), store, taken)
		},
	}
	action.AddTo(c)
	c.Flags().BoolVar(&nothing, "nothing", false, "declare that there is nothing to recover, so that the restored work continues")
	c.Flags().BoolVar(&direct, "direct", false, "with --nothing, for a cluster without an operations store: write to the engine directly")
	c.Flags().StringVar(&since, "since", "", "recover from this time (RFC 3339) if it is before the backup; required with --store")
	c.Flags().StringVar(&store, "store", "",
		"for a cluster without operators: read this SQLite file or postgres://… here, and write to the engine directly")
	c.MarkFlagsMutuallyExclusive("nothing", "store")
	c.MarkFlagsMutuallyExclusive("nothing", "since")
	c.MarkFlagsMutuallyExclusive("dry-run", "store")
	c.MarkFlagsMutuallyExclusive("dry-run", "direct")
	return c
}

// dialEngine fails at once if the cluster is unreachable, and not once for each payment.
func (b *backupClient) dialEngine(ctx context.Context) (*sdk.Client, error) {
	if err := b.App.WithGateway(ctx, recoverName, reachGateway); err != nil {
		return nil, err
	}
	options, err := b.App.GatewayOptions(ctx)
	if err != nil {
		return nil, err
	}
	client, err := sdk.Dial("passthrough:///"+kit.BareAddress(b.App.Address), sdk.WithGRPC(options...))
	if err != nil {
		return nil, kit.Failed(recoverName, err.Error(), "")
	}
	return client, nil
}

func (b *backupClient) skipRecovery(ctx context.Context) error {
	client, err := b.dialEngine(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	if err := restoredwork.End(ctx, client); err != nil {
		return kit.Failed(recoverName, err.Error(), "where the cluster has operators, omit --direct")
	}
	return b.App.Print(map[string]bool{"ended": true}, func(w io.Writer) { fmt.Fprintln(w, "the restored work continues without a recovery") })
}

func (b *backupClient) recoverPayments(ctx context.Context, address string, since time.Time) error {
	old, err := recovery.OpenStore(ctx, address)
	if err != nil {
		return kit.Failed(recoverName, err.Error(), "name the old cluster's store, or rebuild one with payhub operations rebuild")
	}
	defer old.Close()
	client, err := b.dialEngine(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	report, err := recovery.Run(ctx, client, old, since, server.WrapRecoverer)
	if printErr := b.App.Print(report, func(w io.Writer) { printRecovery(w, report) }); printErr != nil {
		return printErr
	}
	if err != nil {
		return kit.Failed(recoverName, "the recovery is incomplete: "+err.Error(), "run the command again")
	}
	if len(report.LostModels) > 0 {
		return kit.Failed(recoverName, "models that were deployed after the backup are missing", "deploy them, and run the command again")
	}
	if n := len(report.Failed) + len(report.Released); n > 0 {
		return kit.Failed(recoverName, fmt.Sprintf("%d payments were not recovered", n),
			"run the command again for those that failed, and reconcile the others before their callers retry")
	}
	return nil
}

func reachGateway(ctx context.Context, g kit.GatewayClient) error {
	_, err := g.Topology(ctx, &gatewaypb.TopologyRequest{})
	return err
}

func printRecovery(w io.Writer, r recovery.Report) {
	fmt.Fprintln(w, r)
	var rows [][]string
	for _, i := range r.NotRecovered() {
		rows = append(rows, []string{i.TransactionID, i.Tenant, i.CorrelationID, i.Amount + " " + i.Currency, i.State, i.Error})
	}
	for _, i := range r.Stopped {
		fmt.Fprintln(w, i.StoppedLine())
	}
	for _, i := range r.LostAgreements {
		fmt.Fprintln(w, i.LostAgreementLine())
	}
	if len(rows) > 0 {
		kit.Table(w, []string{"NOT RECOVERED", "TENANT", "KEY", "AMOUNT", "LAST STATE", "BECAUSE"}, rows)
	}
}
