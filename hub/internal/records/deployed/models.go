// Package deployed answers questions about the deployed models that the engine's protocol has no query for: which version has a tag,
// whether a process can make a payment, and what a deployment or a rollback would change. It reads the operations store, which is up
// to a second behind the engine.
package deployed

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// Models reads the models of an operations store. It is safe for concurrent use.
type Models struct {
	store *ops.Store
	tags  sync.Map // versions by pinned
	// only has the version tag of each process, where the engine has just one version of each. It is nil on a hub.
	only map[string]string

	mu     sync.Mutex
	graph  *graph // nil until the store has responded
	readAt time.Time
}

// New returns the models of a store, which may be nil.
func New(store *ops.Store) *Models { return &Models{store: store} }

// Only returns the models of an engine that has one version of each process, given their version tags. That version stands for any
// number, because a hub numbers its versions itself.
func Only(tags map[string]string) *Models { return &Models{only: tags} }

// ErrNoVersion means that no deployed version of a process fits a pin.
var ErrNoVersion = errors.New("the version is not deployed")

type pinned struct{ process, tag string }

// Version resolves a pin, which is a version number or a version tag. A tag means the first version that has it, so a later deployment
// cannot move a pin, and all nodes agree.
func (m *Models) Version(ctx context.Context, process, pin string) (int32, error) {
	number, err := strconv.ParseInt(pin, 10, 32)
	switch isNumber := err == nil; {
	case m.only != nil && (isNumber || m.only[process] == pin):
		return 1, nil
	case m.only != nil:
		return 0, fmt.Errorf("%w: the model of %s does not have the tag %q", ErrNoVersion, process, pin)
	case isNumber:
		return int32(number), nil
	}
	if version, known := m.tags.Load(pinned{process, pin}); known {
		return version.(int32), nil
	}
	if m.store == nil {
		return 0, fmt.Errorf("%w: the tag %q of %s needs an operations store", ErrNoVersion, pin, process)
	}
	versions, err := m.definitions(ctx, process)
	if err != nil {
		return 0, err
	}
	for _, d := range versions {
		if d.VersionTag == pin {
			m.tags.Store(pinned{process, pin}, d.Version)
			return d.Version, nil
		}
	}
	return 0, fmt.Errorf("%w: no version of %s has the tag %q", ErrNoVersion, process, pin)
}

// CheckCaughtUp returns an error while the store lacks a version that the engine has. [ErrNoVersion] proves nothing until then.
func (m *Models) CheckCaughtUp(ctx context.Context, process string, version int32) error {
	if m.store == nil {
		return nil
	}
	versions, err := m.definitions(ctx, process)
	if err == nil && (len(versions) == 0 || versions[len(versions)-1].Version < version) {
		return fmt.Errorf("the operations store does not list version %d of %s yet", version, process)
	}
	return err
}

// definitions lists the versions of a process, or of all processes, oldest first.
func (m *Models) definitions(ctx context.Context, process string) (all []ops.Definition, err error) {
	page := ops.Page{Limit: 1000, Sort: "version", Ascending: true}
	for {
		found, err := m.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: process}, page)
		if err != nil {
			return nil, err
		}
		all, page.After = append(all, found.Items...), found.Next
		if found.Next == "" {
			return all, nil
		}
	}
}
