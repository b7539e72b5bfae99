package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/payments/recovery"
	"github.com/payhub/payhub/hub/ops"
	"github.com/spf13/cobra"
)

const recoverName = "backup recover"

func (b *backupClient) recoverCommand() *cobra.Command {
	var store, since string
	c := &cobra.Command{
		Use: "recover", Short: "bring the payments made since a backup into the restored cluster", Args: noArguments,
		Long: "recover reads an operations store from before the restore. It recreates each payment with legs " +
			"that the restored cluster lacks,\n" +
			"updates those that were in flight, and reserves their refunds again. Run it before callers reach the cluster. It can be repeated.",
		Example: "  payhub backup recover --store ./old-data/operations.db --since 2026-03-01T04:00:00Z",
		RunE: func(c *cobra.Command, _ []string) error {
			if store == "" || since == "" {
				return usage(recoverName, "--store and --since are needed", "payhub backup list prints when each backup was taken")
			}
			taken, err := time.Parse(time.RFC3339, since)
			if err != nil || taken.After(time.Now()) {
				return usage(recoverName, "--since must be a time in the past, such as 2026-03-01T04:00:00Z", "use TAKEN of payhub backup list")
			}
			return b.recoverPayments(c.Context(), store, taken)
		},
	}
	c.Flags().StringVar(&store, "store", "", "the operations store from before the restore: the path of a SQLite file, or postgres://…")
	c.Flags().StringVar(&since, "since", "", "when the restored backup was taken (RFC 3339); an earlier time does no harm")
	return c
}

func (b *backupClient) recoverPayments(ctx context.Context, address string, since time.Time) error {
	old, err := openOldStore(ctx, address)
	if err != nil {
		return failed(recoverName, err.Error(), "name the old cluster's store, or rebuild one with payhub operations rebuild")
	}
	defer old.Close()
	// This fails at once if the cluster is unreachable, and not once for each payment.
	if err := b.a.withGateway(ctx, recoverName, reachGateway); err != nil {
		return err
	}
	options, err := b.a.gatewayOptions(ctx)
	if err != nil {
		return err
	}
	client, err := sdk.Dial("passthrough:///"+bareAddress(b.a.address), sdk.WithGRPC(options...))
	if err != nil {
		return failed(recoverName, err.Error(), "")
	}
	defer client.Close()
	report, err := recovery.Run(ctx, client, old, since)
	if printErr := b.a.print(report, func(w io.Writer) { printRecovery(w, report) }); printErr != nil {
		return printErr
	}
	if err != nil {
		return failed(recoverName, "the recovery is incomplete: "+err.Error(), "run the command again")
	}
	if n := len(report.Failed) + len(report.Released); n > 0 {
		return failed(recoverName, fmt.Sprintf("%d payments were not recovered", n),
			"run the command again for those that failed, and reconcile the others before their callers retry")
	}
	return nil
}

func reachGateway(ctx context.Context, g gatewayClient) error {
	_, err := g.Topology(ctx, &gatewaypb.TopologyRequest{})
	return err
}

// openOldStore opens a store that must have records. A mistyped address would otherwise look like a recovery with nothing to do.
func openOldStore(ctx context.Context, address string) (*ops.Store, error) {
	if !strings.Contains(address, "://") {
		if _, err := os.Stat(address); err != nil {
			return nil, err
		}
	}
	store, err := ops.Open(ctx, address)
	if err != nil {
		return nil, err
	}
	overview, err := store.Overview(ctx)
	if err == nil && len(overview.Partitions) == 0 {
		err = errors.New("the operations store has no records")
	}
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

func printRecovery(w io.Writer, r recovery.Report) {
	fmt.Fprintf(w, "payments: %d recreated, %d updated, %d unchanged; refunds reserved again: %d\n",
		r.Recreated, r.Updated, r.Unchanged, r.Reservations)
	var rows [][]string
	add := func(i recovery.Item, cause string) {
		rows = append(rows, []string{i.TransactionID, i.Tenant, i.CorrelationID, i.Amount + " " + i.Currency, i.State, cause})
	}
	for _, i := range r.Failed {
		add(i, i.Error)
	}
	for _, i := range r.Released {
		add(i, "its flow recorded no legs")
	}
	if len(rows) > 0 {
		table(w, []string{"NOT RECOVERED", "TENANT", "KEY", "AMOUNT", "LAST STATE", "BECAUSE"}, rows)
	}
}
