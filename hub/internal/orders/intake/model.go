package intake

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// The register of a tenant's payment model, and its one entry.
const (
	apiModel   = "payment.model"
	entryModel = "model"
)

type modelEntry struct {
	Legs bool `json:"legs"`
}

// Models decides whether the default flows of a tenant have legs, where the configuration does not say. The choice is made at the
// tenant's first payment and stored in the engine's log, so that every node follows it whatever its roles.
type Models struct {
	Engine register.Engine
	// Infer returns the model that an installation has relied on. certain is false if that cannot be read now.
	Infer func(ctx context.Context, scheme string) (legs, certain bool)
	// Replaced reports whether a user's copy of a released default flow is deployed. Its checks must run, so it overrides the choice.
	Replaced func(ctx context.Context, scheme string) bool
	// Stores reports whether choices are stored. They are not while a node of an older release may ignore them.
	Stores func(context.Context) (bool, error)
	Log    *slog.Logger

	stored sync.Map // bool by tenant id
}

// HasLegs reports whether a tenant's default flows have legs.
func (m *Models) HasLegs(ctx context.Context, t tenant.Tenant) (bool, error) {
	if t.Limited { // a flow without legs would reject every payment
		return true, nil
	}
	legs, err := m.choice(ctx, t)
	return legs && !m.Replaced(ctx, t.Scheme), err
}

func (m *Models) choice(ctx context.Context, t tenant.Tenant) (bool, error) {
	if legs, known := m.stored.Load(t.ID); known {
		return legs.(bool), nil
	}
	inferred, certain := m.Infer(ctx, t.Scheme)
	if stores, err := m.Stores(ctx); !stores {
		return inferred, err
	}
	r := register.Register{Engine: m.Engine, Key: sdk.OnceKey{Tenant: t.ID, API: apiModel, Key: t.Scheme}}
	legs, err := readModel(ctx, r)
	if errors.Is(err, errNoModel) {
		if !certain {
			return inferred, nil
		}
		legs, err = storeModel(ctx, r, inferred)
	}
	if err != nil {
		return false, err
	}
	if _, known := m.stored.LoadOrStore(t.ID, legs); !known && certain && legs != inferred && !m.Replaced(ctx, t.Scheme) {
		m.Log.Warn("a tenant keeps its stored payment model; bind a flow or set hub.defaultFlows to change it", "tenant", t.ID, "legs", legs)
	}
	return legs, nil
}

var errNoModel = errors.New("the tenant has no stored payment model")

func readModel(ctx context.Context, r register.Register) (legs bool, err error) {
	entries, err := r.Read(ctx)
	if err != nil {
		return false, err
	}
	for _, e := range entries {
		if e.Name == entryModel {
			var model modelEntry
			err := json.Unmarshal(e.Variables, &model)
			return model.Legs, err
		}
	}
	return false, errNoModel
}

// storeModel returns the model that counts. Of two nodes that store at once, the first wins.
func storeModel(ctx context.Context, r register.Register, legs bool) (bool, error) {
	if err := r.Append(ctx, register.Pin(), sdk.Append{Name: entryModel, Variables: modelEntry{legs}, Unique: true}); err != nil {
		return false, err
	}
	return readModel(ctx, r)
}
