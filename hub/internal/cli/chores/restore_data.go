package chores

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// backupHosts run the steps of a restore where the nodes' settings are valid.
type backupHosts interface {
	control(ctx context.Context, verb string, id int32) error
	// backup runs payhub backup with a node's settings, and with the keys that read the backups.
	backup(ctx context.Context, id int32, out io.Writer, args ...string) error
}

// dataRestore replaces the data of nodes outside Kubernetes.
//
// It starts no node before all have their new data, and a cluster forms only with all its members. So an interrupted run has left either
// a running cluster, or nodes that have written nothing and are simply restored again.
type dataRestore struct {
	*restore
	hosts backupHosts
	// work has the folder in which each node can replay.
	work        map[int32]string
	replayFlags []string
	// members and zones are those of the old cluster if they are empty.
	members []int32
	zones   []string
}

func (d dataRestore) plan(ctx context.Context, running []int32) (members []int32, plan []step, err error) {
	if members, err = d.readMembers(ctx); err != nil {
		return nil, nil, err
	}
	each := func(text string, ids []int32, do func(context.Context, int32) error) {
		for _, id := range ids {
			plan = append(plan, step{fmt.Sprintf(text, id), func(ctx context.Context) error { return do(ctx, id) }})
		}
	}
	restore := []string{"restore", "--replace", "--members", joinIDs(members)}
	if len(d.zones) > 0 {
		restore = append(restore, "--zones", strings.Join(d.zones, ","))
	}
	// A member that does not respond is stopped too, because its supervisor may start it again.
	each("stop node %d", slices.Compact(slices.Sorted(slices.Values(slices.Concat(members, running)))), d.stop)
	each("apply the archive to the backup and the operations store, on node %d", members[:1], func(ctx context.Context, id int32) error {
		return d.hosts.backup(ctx, id, d.out, slices.Concat([]string{"replay", "--work", d.work[id]}, d.replayFlags)...)
	})
	each("check the settings and ledgers of node %d", members, func(ctx context.Context, id int32) error {
		return d.hosts.backup(ctx, id, io.Discard, slices.Concat(restore, []string{"--dry-run"})...)
	})
	each("restore node %d", members, func(ctx context.Context, id int32) error { return d.hosts.backup(ctx, id, d.out, restore...) })
	each("start node %d", members, func(ctx context.Context, id int32) error { return d.hosts.control(ctx, verbStart, id) })
	return members, plan, nil
}

// readMembers also proves that the keys and the stores work, before any node is stopped. It tries each node, because one's machine may
// be gone.
func (d dataRestore) readMembers(ctx context.Context) (members []int32, err error) {
	candidates := d.known
	if len(d.members) > 0 {
		candidates = slices.DeleteFunc(slices.Clone(d.known), func(id int32) bool { return !slices.Contains(d.members, id) })
	}
	var out strings.Builder
	for _, id := range candidates {
		out.Reset()
		if err = d.hosts.backup(ctx, id, &out, slices.Concat([]string{"replay", "--print-members"}, d.replayFlags)...); err == nil {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("no node could read the backups, and nothing was changed: %w", err)
	}
	if members = slices.Compact(slices.Sorted(slices.Values(d.members))); len(members) == 0 {
		for text := range strings.SplitSeq(strings.TrimSpace(out.String()), ",") {
			id, err := strconv.ParseInt(text, 10, 32)
			if err != nil {
				return nil, fmt.Errorf("a node has printed %.200q in place of the members", out.String())
			}
			members = append(members, int32(id))
		}
	}
	for _, id := range members {
		if !slices.Contains(d.known, id) {
			return nil, fmt.Errorf("the members are %s, and the folder node-%d is missing: put it back, or list others in --members",
				joinIDs(members), id)
		}
	}
	return members, nil
}

func (d dataRestore) stop(ctx context.Context, id int32) error {
	if err := d.hosts.control(ctx, verbStop, id); err != nil {
		return err
	}
	return d.await(ctx, d.timeout, func() error {
		if errors.As(d.hub.ready(ctx, id), new(downError)) {
			return nil
		}
		return fmt.Errorf("node %d still runs", id)
	})
}

func joinIDs(ids []int32) string {
	var texts []string
	for _, id := range ids {
		texts = append(texts, fmt.Sprint(id))
	}
	return strings.Join(texts, ",")
}
