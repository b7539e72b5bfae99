package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
)

// restoring is what backup restore is asked for.
type restoring struct {
	from       string
	identity   string
	oldData    string
	replaced   string
	id         int64
	target     backup.Target
	publicKeys []string
	dryRun     bool
}

func (b *backupClient) restoreCommand() *cobra.Command {
	var r restoring
	c := &cobra.Command{
		Use: "restore", Short: "restore a backup into a stopped node's empty data folder", Args: kit.NoArguments,
		Long: "restore fills the empty data folder of one node of a new cluster with the partitions that the node will have. Run it for\n" +
			"each node with the same --members, or else with the nodes' --cluster-size, --replication-factor and --zones.",
		Example: "  payhub backup restore --from /backups --backup 7 --data ./payhub-data\n" +
			"  payhub backup restore --from 's3://bucket/payhub?region=eu-west-1' --backup 7 --data ./node-2 --node-id 2 --cluster-size 3 --replication-factor 3",
		RunE: func(c *cobra.Command, _ []string) error {
			if r.from == "" || r.id < 0 || r.target.Data == "" {
				return kit.Usage("backup restore", "--from and --data are needed", "payhub backup list --from STORE prints the backups there are")
			}
			return b.restore(c, r)
		},
	}
	flags := c.Flags()
	flags.StringVar(&r.from, "from", "", "the store: a folder, or s3://bucket/prefix?endpoint=…&region=…")
	flags.StringVar(&r.identity, "identity", "", "age identity file with the private key, for an encrypted backup")
	flags.Int64Var(&r.id, "backup", 0, "number of the backup; default: the result of payhub backup replay")
	flags.StringVar(&r.target.Data, "data", "", "data folder of the node; must be empty or absent, unless --replace is given (engine.data)")
	flags.StringVar(&r.oldData, "old-data", "", "data folder of the stopped old node, to copy its keys and ledger files from")
	flags.BoolVar(&r.target.Cleared, "replace", false,
		"set aside the old node's state in --data, and keep its keys, ledgers and operations store there")
	flags.Int32Var(&r.target.Node, "node-id", 0, "number of the node (engine.nodeId)")
	flags.IntVar(&r.target.Size, "cluster-size", 1, "number of nodes of the new cluster (engine.clusterSize)")
	flags.IntVar(&r.target.Factor, "replication-factor", 1, "number of nodes that have each partition (engine.replicationFactor)")
	flags.Int32Var(&r.target.Partitions, "partitions", 0, "expected number of partitions; 0 accepts the backup's")
	flags.StringSliceVar(&r.target.Zones, "zones", nil, "zones of all nodes in the order of their numbers (engine.zone), if they have any")
	flags.StringVar(&r.target.By, "by", "", "operator name for the audit stream (default: user@host)")
	flags.Int32SliceVar(&r.target.Members, "members", nil,
		"ids of all nodes, as backup replay --print-members prints them; the replication factor and zones then default to the backup's")
	flags.StringArrayVar(&r.publicKeys, "public-key", nil, "the audit stream's public keys, or a file with them, for the node to remember")
	flags.BoolVar(&r.dryRun, "dry-run", false, "check the backup's state, the data folder and the settings of --config, and change nothing")
	c.MarkFlagsMutuallyExclusive("replace", "old-data")
	c.MarkFlagsMutuallyExclusive("members", "cluster-size")
	return c
}

// whoami names the one who runs the command, and the machine.
func whoami() string {
	name, host := "unknown", "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	if h, err := os.Hostname(); err == nil {
		host = h
	}
	return name + "@" + host
}

// restored is the answer of backup restore.
type restored struct {
	*backup.Note
	Bytes   int64   `json:"bytes"`
	Seconds float64 `json:"seconds"`
	// Copied are the files from --old-data.
	Copied []string `json:"copied,omitempty"`
}

func (b *backupClient) restore(c *cobra.Command, r restoring) error {
	ctx := c.Context()
	store, err := b.openStoreWith("backup restore", r.from, r.identity)
	if err != nil {
		return err
	}
	if r.id == 0 {
		if r.id, err = lastReplay(ctx, store); err != nil {
			return kit.Usage("backup restore", err.Error(), "run payhub backup replay first, or name a backup with --backup")
		}
	}
	r.target.Data = filepath.Clean(r.target.Data)
	if r.target.By == "" {
		r.target.By = whoami()
	}
	var kept []string
	if r.oldData != "" {
		if kept, err = keptFiles(r.oldData); err != nil {
			return kit.Usage("backup restore", "--old-data: "+err.Error(), "")
		}
	}
	signers, err := parsePublicKeys("backup restore", r.publicKeys)
	if err != nil {
		return err
	}
	planned, err := b.checkRestore(c, store, &r)
	if err != nil {
		return backupFailure("backup restore", err)
	}
	if r.dryRun {
		return b.App.Print(planned, func(w io.Writer) { fmt.Fprintf(w, "backup %d can be restored to node %d\n", r.id, planned.Node) })
	}
	began := time.Now()
	if r.target.Cleared {
		if r.replaced, err = enginenode.SetAside(r.target.Data); err != nil {
			return kit.Failed("backup restore", err.Error(), "stop the node, and run this as its user")
		}
	}
	note, err := backup.Restore(ctx, store, r.id, r.target, began.UnixMilli())
	if err != nil {
		return backupFailure("backup restore", err)
	}
	if err := copyFiles(kept, r.oldData, r.target.Data); err != nil {
		return kit.Failed("backup restore", err.Error(), "empty the data folder, and restore again")
	}
	if err := auditkey.Remember(r.target.Data, signers); err != nil {
		return kit.Failed("backup restore", err.Error(), "restore again")
	}
	answer := restored{Note: &note, Seconds: time.Since(began).Seconds(), Copied: kept}
	for _, p := range note.Own {
		answer.Bytes += p.Bytes
	}
	return b.App.Print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "backup %d is restored to node %d in %s: %d partitions, %d bytes in %.1f s\n",
			note.ID, note.Node, r.target.Data, len(note.Own), answer.Bytes, answer.Seconds)
		if len(kept) > 0 {
			fmt.Fprintf(w, "copied from %s: %s\n", r.oldData, strings.Join(kept, ", "))
		}
		if r.replaced != "" {
			fmt.Fprintf(w, "the old state is in %s; delete that folder once the restore is checked\n", r.replaced)
		}
		if len(note.Members) > 0 {
			fmt.Fprintf(w, "it forms the cluster once the nodes %v have started\n", note.Members)
			return
		}
		fmt.Fprintf(w, "start it with engine.nodeId %d, engine.clusterSize %d, engine.partitions %d and engine.replicationFactor %d\n",
			note.Node, note.Size, note.MessagePartitions, note.Factor)
	})
}

// lastReplay returns the newest backup if a replay has made it. Any other backup must be named, because it loses what followed it.
func lastReplay(ctx context.Context, store backup.Store) (int64, error) {
	ids, err := backup.IDs(ctx, store)
	if err != nil || len(ids) == 0 {
		return 0, errors.Join(err, fmt.Errorf("%s has no backup", store))
	}
	newest, err := backup.ReadCluster(ctx, store, ids[len(ids)-1])
	if err == nil && newest.ReplayedFrom == 0 {
		err = fmt.Errorf("--backup is missing, and the newest backup %d is not the result of a replay", newest.ID)
	}
	return newest.ID, err
}
