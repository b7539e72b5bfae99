package chores

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/backups"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
)

const (
	// probeTimeout bounds the wait for a machine that is gone.
	probeTimeout = 10 * time.Second
	// maxHealthyLag is in log entries. The alert ReplicaBehind has the same number.
	maxHealthyLag = 1000
)

// listener is one of a node's two HTTP listeners.
type listener int

const (
	managementListener listener = iota
	apiListener
)

// downError means that nothing responds at a node's address.
type downError struct{ error }

// notReadyError has the reasons of a node that responds.
type notReadyError struct{ error }

var errBackupInProgress = errors.New("a backup is in progress")

// remote calls the nodes. For a rolling upgrade, it reads only what the last release serves too.
type remote struct {
	app   *kit.App
	known []int32
	// connect returns the address of a node's listener, which is valid until release is called.
	connect func(ctx context.Context, id int32, l listener) (address string, release func(), err error)
}

// at makes calls with an App whose HTTP address is a node's listener.
func (r remote) at(ctx context.Context, id int32, l listener, call func(*kit.App) error) error {
	address, release, err := r.connect(ctx, id, l)
	if err != nil {
		return downError{err}
	}
	defer release()
	app := *r.app
	app.HTTPAddress = address
	return call(&app)
}

// atAny makes calls at the first node that serves the cluster's topology.
func (r remote) atAny(ctx context.Context, call func(*kit.App, actuator.Topology) error) error {
	var first error
	for _, id := range r.known {
		isServed := false
		err := r.at(ctx, id, managementListener, func(app *kit.App) error {
			var t actuator.Topology
			if err := probe(ctx, app, "/actuator/cluster", &t); err != nil {
				return err
			}
			isServed = true
			return call(app, t)
		})
		if isServed {
			return err
		}
		first = cmp.Or(first, err)
	}
	return fmt.Errorf("no node reports the cluster's state to this user, who must be an administrator: %s", reason(first))
}

func probe(ctx context.Context, app *kit.App, path string, response any) error {
	return app.CallHTTP(ctx, path, kit.HTTPCall{Method: http.MethodGet, Path: path, Timeout: probeTimeout}, response)
}

// execute runs another of payhub's commands in this process.
func execute(ctx context.Context, c *cobra.Command, args ...string) error {
	c.SilenceErrors, c.SilenceUsage = true, true
	c.SetArgs(append([]string{}, args...)) // With nil, cobra would read the process's own arguments.
	return c.ExecuteContext(ctx)
}

func (r remote) topology(ctx context.Context) (found actuator.Topology, err error) {
	err = r.atAny(ctx, func(_ *kit.App, t actuator.Topology) error {
		found = t
		return nil
	})
	return found, err
}

func (r remote) ready(ctx context.Context, id int32) error {
	return r.at(ctx, id, managementListener, func(app *kit.App) error {
		_, err := readiness(ctx, app)
		return err
	})
}

func readiness(ctx context.Context, app *kit.App) (warnings []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	h, err := (&nodes.ManagementClient{App: app, Address: app.HTTPAddress}).Health(ctx, "/health/ready")
	switch {
	case err == nil && h.Status == "UP":
		return h.Warnings, nil
	case err == nil:
		return h.Warnings, notReadyError{errors.New(strings.Join(h.Reasons, "; "))}
	}
	failure := kit.AsFailure(err)
	isHandshake := strings.Contains(failure.Why, "tls: ") || strings.Contains(failure.Why, "x509: ") || strings.Contains(failure.Why, "HTTPS")
	if failure.Code == kit.ExitUnreachable && !isHandshake {
		return nil, downError{errors.New(failure.Why)}
	}
	return nil, err
}

func (r remote) state(ctx context.Context, id int32) (s nodeState) {
	s.problem = r.at(ctx, id, managementListener, func(app *kit.App) (err error) {
		// The process is read first, so that the readiness of an old one never counts for its successor.
		unknown := readProcess(ctx, app, &s)
		if s.warnings, err = readiness(ctx, app); err != nil || unknown != nil {
			return cmp.Or(err, unknown)
		}
		return checkReplicas(ctx, app)
	})
	return s
}

var (
	versionMetric = regexp.MustCompile(`(?m)^payhub_build_info\{version="(.*)"\} `)
	startMetric   = regexp.MustCompile(`(?m)^process_start_time_seconds (\S+)$`)
)

func readProcess(ctx context.Context, app *kit.App, s *nodeState) (err error) {
	var metrics []byte
	if err := probe(ctx, app, "/metrics", &metrics); err != nil {
		return err
	}
	version, start := versionMetric.FindSubmatch(metrics), startMetric.FindSubmatch(metrics)
	if version == nil || start == nil {
		return errors.New("its metrics lack payhub_build_info or process_start_time_seconds")
	}
	if s.started, err = strconv.ParseFloat(string(start[1]), 64); err != nil {
		return err
	}
	var t actuator.Topology
	err = probe(ctx, app, "/actuator/cluster", &t)
	s.program = program{string(version[1]), t.ReadableFormat}
	return err
}

func checkReplicas(ctx context.Context, app *kit.App) error {
	var replicas map[string]actuator.PartitionStatus
	if err := probe(ctx, app, "/actuator/partitions", &replicas); err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		switch p := replicas[id]; {
		case p.Health.Status != "UP":
			return fmt.Errorf("its replica of partition %s has failed: %s", id, p.Health.Details)
		case p.ReplicationLag > maxHealthyLag:
			return fmt.Errorf("its replica of partition %s is behind", id)
		}
	}
	return nil
}

func (r remote) newestBackup(ctx context.Context) (newest time.Time, err error) {
	var list []backup.Status
	err = r.atAny(ctx, func(app *kit.App, _ actuator.Topology) error {
		m := nodes.ManagementClient{App: app, Address: app.HTTPAddress}
		return m.Call(ctx, "backup list", http.MethodGet, "/backupRuntime", nil, &list)
	})
	for _, b := range list {
		if b.State == backup.InProgress {
			return time.Time{}, errBackupInProgress
		}
		if b.State != backup.Completed || len(b.Details) == 0 {
			continue
		}
		if taken, _ := time.Parse(time.RFC3339, b.Details[0].CreatedAt); taken.After(newest) { // An unknown time is not recent.
			newest = taken
		}
	}
	return newest, err
}

func (r remote) backUp(ctx context.Context) error {
	return r.atAny(ctx, func(app *kit.App, _ actuator.Topology) error {
		return execute(ctx, backups.BackupCommand(app), "create", "--management-address", app.HTTPAddress)
	})
}

func (r remote) rebalance(ctx context.Context) error {
	return r.atAny(ctx, func(app *kit.App, _ actuator.Topology) error {
		return execute(ctx, nodes.RebalanceCommand(app), "--management-address", app.HTTPAddress)
	})
}
