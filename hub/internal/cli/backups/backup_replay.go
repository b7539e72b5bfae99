package backups

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	replayName    = "backup replay"
	stillRunsHint = "shut the old cluster down, or rehearse with --drill"
	// replayFolders is the pattern of the work folders.
	replayFolders = "payhub-replay-*"
)

type backupReplay struct {
	archiveSource
	client             *backupClient
	base               int64
	to, work, drill    string
	store, tail        string
	acceptLoss, dryRun bool
	printsMembers      bool

	// stored is how far the operations store is. It is read before the heads, because the cluster may run during a dry run.
	stored      []ops.PartitionProgress
	storeUsedAt int64
}

// replayOutput is the output of backup replay.
type replayOutput struct {
	// Backup is 0 in a dry run.
	Backup int64            `json:"backupId,omitempty"`
	Base   int64            `json:"replayedFrom"`
	Cuts   []logarchive.Cut `json:"partitions"`
	// Drill is the folder of a drill.
	Drill string `json:"drill,omitempty"`
}

func (b *backupClient) replayCommand() *cobra.Command {
	r := backupReplay{client: b, archiveSource: archiveSource{auditSource: auditSource{a: b.App, what: replayName}}}
	c := &cobra.Command{
		Use: "replay", Short: "apply the log's archive to a backup, as the first step of a restore", Args: kit.NoArguments,
		Long: "replay makes a new backup that ends where the archive ends, and takes the operations store to the same point. Run it once,\n" +
			"after the old cluster has stopped, and then backup restore on each node. If it is interrupted, repeat it.",
		Example: "  payhub backup replay --from /backups --identity backup-key.txt --public-key audit.pub \\\n" +
			"    --store data/operations.db",
		RunE: func(c *cobra.Command, _ []string) error { return r.run(c) },
	}
	r.addFlags(c)
	flags := c.Flags()
	flags.Int64Var(&r.base, "backup", 0, "the backup to start from; default: the newest complete one")
	flags.StringVar(&r.store, "store", "", "the cluster's operations store: the path of a SQLite file, or postgres://…; none if it has none")
	flags.StringVar(&r.tail, "tail", "", "gets what the recovery reads; default: the previous store of --store, where the hub looks for it")
	flags.StringVar(&r.to, "to", "", "write the new backup to this other store, while the cluster may be running")
	flags.StringVar(&r.drill, "drill", "", "rehearse: restore one node into this new folder, for payhub server --drill; changes nothing else")
	flags.StringVar(&r.work, "work", "", "a folder with room for the backup and the log after it; default: the temporary folder")
	flags.BoolVar(&r.acceptLoss, "accept-loss", false, "if the archive is damaged or incomplete, end at its last good time")
	flags.BoolVar(&r.withoutHeads, "without-heads", false, "if a partition's signed heads are lost, trust its segments up to the last one")
	flags.BoolVar(&r.dryRun, "dry-run", false, "verify the backup and the archive, show the plan, and change nothing")
	flags.BoolVar(&r.printsMembers, "print-members", false, "print the ids of the cluster's nodes at the archive's end, and change nothing")
	for _, other := range []string{"tail", "to", "dry-run", "print-members"} {
		c.MarkFlagsMutuallyExclusive("drill", other)
	}
	return c
}

func (r *backupReplay) progress(format string, args ...any) {
	fmt.Fprintf(r.a.Err, format+"\n", args...)
}

func (r *backupReplay) run(c *cobra.Command) error {
	ctx := c.Context()
	if r.tail == "" && !r.dryRun && r.store != "" && r.store != "none" {
		r.tail = config.PreviousStoreOf(r.store)
	}
	if r.printsMembers {
		return r.printMembers(c)
	}
	if c.Flags().Changed("drill") {
		if err := r.prepareDrill(); err != nil {
			return err
		}
	}
	if !r.dryRun && r.store != "none" && (r.store == "" || r.tail == "" || r.store == r.tail) {
		return kit.Usage(replayName, "--store is needed, and must differ from --tail", "see docs/guides/operate/backup.md")
	}
	if err := r.checkStores(ctx); err != nil {
		return err
	}
	if err := r.openArchive(c); err != nil {
		return err
	}
	if err := r.awaitSilence(ctx); err != nil {
		return err
	}
	if err := r.awaitUnusedStore(ctx); err != nil {
		return err
	}
	base, err := logarchive.ChooseBase(ctx, r.backups, r.heads, r.base)
	if err != nil {
		return kit.Failed(replayName, err.Error(), "payhub backup list --from STORE prints the backups")
	}
	work, err := os.MkdirTemp(r.work, replayFolders)
	if err != nil {
		return kit.Usage(replayName, "--work: "+err.Error(), "")
	}
	replay := logarchive.Replay{Store: r.backups, Heads: r.heads, Base: base, Work: work, WithoutHeads: r.withoutHeads}
	defer replay.Close()
	r.progress("verifying backup %d of %s, and the archive that follows it", base.ID, logarchive.FormatTime(base.Created))
	result := replayOutput{Base: base.ID}
	if result.Cuts, err = replay.Plan(ctx); err != nil {
		return backupFailure(replayName, err)
	}
	if err := r.checkPlan(ctx, result.Cuts); err != nil {
		return err
	}
	if !r.dryRun {
		if result.Backup, err = r.carryOut(ctx, &replay, result.Cuts); err != nil {
			return err
		}
	}
	if r.drill != "" {
		if err := r.restoreDrill(ctx, result.Backup); err != nil {
			return err
		}
		result.Drill = r.drill
	}
	return r.a.Print(result, result.print)
}

// awaitSilence fails if the old cluster still runs. Two clusters with the same history would both pay.
func (r *backupReplay) awaitSilence(ctx context.Context) error {
	const silence = export.IdleInterval + 2*time.Second
	written := r.heads.LastWritten()
	wait := min(silence, time.Until(time.UnixMilli(written).Add(silence)))
	if r.withoutHeads { // The lost heads may have been new.
		wait = silence
	}
	if r.dryRun || r.to != "" && r.to != r.from || wait <= 0 {
		return nil
	}
	r.progress("waiting %.0f s to see that the old cluster has stopped", wait.Seconds())
	retry.Sleep(ctx, wait)
	heads, err := logarchive.ReadHeads(ctx, r.backups, r.signers)
	switch {
	case err != nil:
		return kit.Failed(replayName, err.Error(), "")
	case heads.LastWritten() != written:
		return kit.Failed(replayName, "a node still writes to the archive", stillRunsHint)
	}
	return nil
}

func (r *backupReplay) checkPlan(ctx context.Context, cuts []logarchive.Cut) error {
	problems, err := r.compareWithStore(ctx, cuts)
	if err != nil {
		return kit.Failed(replayName, "--store: "+err.Error(), "")
	}
	for _, cut := range cuts {
		if cut.Problem != "" {
			problems = append(problems, cut.Problem)
		}
	}
	if len(problems) > 0 && !r.acceptLoss {
		return kit.Failed(replayName, strings.Join(problems, "; "), "nothing was changed. Put the archive's objects back, or add --accept-loss: "+
			"the recovery then takes the later payments from the operations store")
	}
	for _, problem := range problems {
		r.a.Warn(problem)
	}
	return nil
}

func (r *backupReplay) carryOut(ctx context.Context, replay *logarchive.Replay, cuts []logarchive.Cut) (id int64, err error) {
	to, err := r.client.openStoreWith(replayName, cmp.Or(r.to, r.from), r.identity)
	if err != nil {
		return 0, err
	}
	ends := map[int32]int64{}
	for _, cut := range cuts {
		ends[cut.Partition] = cut.Position
	}
	var storeFailure error
	if r.store != "none" {
		replay.Prepare = func(result backup.Cluster) error {
			storeFailure = r.moveStore(ctx, result, ends)
			return storeFailure
		}
	}
	r.progress("applying the archive, and writing the result to %s", to)
	result, err := replay.Write(ctx, backup.EncryptingForIdentities(to), func() int64 { return time.Now().UnixMilli() })
	if err != nil {
		return 0, cmp.Or(storeFailure, backupFailure(replayName, err))
	}
	return result.ID, nil
}

func (r replayOutput) print(w io.Writer) {
	var rows [][]string
	for _, cut := range r.Cuts {
		until := logarchive.FormatTime(cut.Until)
		rows = append(rows, []string{fmt.Sprint(cut.Partition), fmt.Sprint(cut.Entries), fmt.Sprint(cut.Position), until})
	}
	kit.Table(w, []string{"PARTITION", "ENTRIES APPLIED", "LAST POSITION", "COMPLETE UNTIL"}, rows)
	if r.Backup == 0 {
		fmt.Fprintf(w, "this is what a replay of backup %d would give\n", r.Base)
		return
	}
	if r.Drill != "" {
		fmt.Fprintf(w, "this is a drill: backup %d and its archive are restored; start a node with --drill %s\n", r.Base, r.Drill)
		return
	}
	fmt.Fprintf(w, "backup %d is backup %d with its archive; run payhub backup restore on each node\n", r.Backup, r.Base)
}
