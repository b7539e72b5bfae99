package retired

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/upgrade"
)

// FormerDefault is the retired flow that served a purpose of a tenant which binds no flow for it.
type FormerDefault struct {
	// Tenant, Scheme and Purpose are as in the tenant's settings.
	Tenant, Scheme, Purpose string
	// Flow is the retired flow. Instead says how to pay with legs.
	Flow, Instead string
	// ByRoles is true if the node's roles kept a tenant on Flow until its choice was stored: outside workers may serve its jobs.
	ByRoles bool
	// ChoseLegs is true if the node still has hub.defaultFlows: legs, which overrode that choice. It never excuses a changed copy.
	ChoseLegs bool
}

// UnboundError rejects a payment that the default flow would make without the checks, or the workers, that its tenant relies on.
type UnboundError struct {
	FormerDefault
	// Cause says how the tenant relies on the retired flow.
	Cause string
}

// Error has the line to add.
func (e *UnboundError) Error() string {
	flow := e.Flow
	if strings.Contains(flow, "{") { // A placeholder would open a mapping in YAML.
		flow = strconv.Quote(flow)
	}
	return fmt.Sprintf("tenant %q must bind a flow, because %s. To keep that flow, give the tenant flows: {%s: %s} "+
		"in the node's file, or with payhub config apply if you have applied settings. To pay with legs instead, %s",
		e.Tenant, e.Cause, e.Purpose, flow, e.Instead)
}

// calledFlows are those that a retired flow calls and its successor does not. A site may have put its checks into one of them.
var calledFlows = map[string][]string{
	flows.MojaloopTransfer: {flows.MojaloopPartyLookup, flows.MojaloopExchangeRate, flows.MojaloopExchangeReserve},
}

var watchedFlows = append([]string{flows.LocalTransfer, flows.MojaloopTransfer, flows.MojaloopIncomingTransfer, flows.GSMATransfer},
	calledFlows[flows.MojaloopTransfer]...)

// RefreshInterval is how often [Guard.Refresh] should run, and so how long a deployment may go unnoticed.
const RefreshInterval = time.Second

// Watch finds the tenants that rely on a deployed retired flow without binding it. A node has one. It is safe for concurrent use.
type Watch struct {
	Engine register.Engine
	// Latest returns the latest version of each process that is deployed.
	Latest func(ctx context.Context, ids ...string) ([]*enginepb.LatestProcess, error)
	// NeverUsed reports whether the tenant is known to have made no payment with the flow. False may also mean that it is not known.
	NeverUsed func(context.Context, FormerDefault) bool

	// first and latest are nil before the first read.
	first, latest atomic.Pointer[deployments]
	models        sync.Map // storedModel by sdk.OnceKey
	exempt        sync.Map // by sdk.OnceKey
}

// NewWatch returns the watch of an engine. keeps reports whether the store, which may be nil, has the payments from a time on.
func NewWatch(client *sdk.Client, store *ops.Store, keeps func(from time.Time) bool) *Watch {
	latest := func(ctx context.Context, ids ...string) ([]*enginepb.LatestProcess, error) {
		return sdk.LatestProcesses(ctx, client, ids...)
	}
	return &Watch{Engine: client, Latest: latest, NeverUsed: neverUsedIn(store, keeps)}
}

func neverUsedIn(store *ops.Store, keeps func(from time.Time) bool) func(context.Context, FormerDefault) bool {
	return func(ctx context.Context, d FormerDefault) bool {
		if store == nil {
			return false
		}
		// A store without the first version has started later than the engine, or lags behind it.
		first, err := store.Definitions(ctx, ops.DefinitionFilter{ProcessID: d.Flow, Version: 1}, ops.Page{Limit: 1})
		if err != nil || len(first.Items) == 0 || !keeps(time.UnixMilli(first.Items[0].DeployedAt)) {
			return false
		}
		own := ops.TransferFilter{Flow: d.Flow, Tenant: d.Tenant}
		if d.Purpose == tenant.PurposeIncomingTransfer {
			own = ops.TransferFilter{Flow: d.Flow, AnyTenant: d.Tenant}
		}
		paid, err := store.Transfers(ctx, own, ops.Page{Limit: 1})
		return err == nil && len(paid.Items) == 0
	}
}

// deployments has an entry for each watched flow that is deployed, which is true if its latest version is a changed copy.
type deployments map[string]bool

// risk says why a tenant might rely on the deployed flow. It is empty if there is no such reason.
func (isChanged deployments) risk(d FormerDefault, model storedModel) string {
	if _, isDeployed := isChanged[d.Flow]; !isDeployed {
		return ""
	}
	for _, id := range append([]string{d.Flow}, calledFlows[d.Flow]...) {
		if isChanged[id] {
			return "a changed copy of " + id + " is deployed, whose checks the default flow would skip"
		}
	}
	switch {
	case d.ChoseLegs, d.Flow == flows.GSMATransfer: // The stored model never chose that flow.
	case model.isStored && !model.Legs:
		return "it has paid with " + d.Flow + " so far"
	case !model.isStored && d.ByRoles:
		return "this node lacks the role connectors, so other workers may be serving " + d.Flow
	}
	return ""
}

// Check returns an *UnboundError if the tenant may rely on the retired flow, and the engine's error if that cannot be read.
func (w *Watch) Check(ctx context.Context, d FormerDefault) error {
	if w.latest.Load() == nil {
		if _, err := w.Refresh(ctx); err != nil {
			return err
		}
	}
	latest := *w.latest.Load()
	if _, isDeployed := latest[d.Flow]; !isDeployed {
		return nil
	}
	model, err := w.readModel(ctx, d)
	if err != nil {
		return err
	}
	cause := latest.risk(d, model)
	if cause == "" {
		return nil
	}
	if isExempt, err := w.isExempt(ctx, d, model); isExempt || err != nil {
		return err
	}
	return &UnboundError{d, cause}
}

// isExempt reports whether the deployed flow is known to be no concern of the tenant. There are two proofs: this node has seen a time
// without the risk, so the deployment came when the flow was no default any more; or the tenant has never used the flow. A restart ends
// the first proof, and the store's retention the second, so the result is kept in a register.
func (w *Watch) isExempt(ctx context.Context, d FormerDefault, model storedModel) (bool, error) {
	r := register.Register{Engine: w.Engine, Key: sdk.OnceKey{Tenant: d.Tenant, API: "payment.retired-flow", Key: d.Flow}}
	if _, isKnown := w.exempt.Load(r.Key); isKnown {
		return true, nil
	}
	isPin := func(e sdk.JournalEntry) bool { return e.Name == register.Pin().Name }
	entries, err := r.Read(ctx)
	switch {
	case slices.ContainsFunc(entries, isPin):
	case w.first.Load().risk(d, model) != "" && (model.isStored && !model.Legs || !w.NeverUsed(ctx, d)):
		return false, err
	case r.Append(ctx, register.Pin()) != nil: // The proof holds, and the next payment tries again.
		return true, nil
	}
	w.exempt.Store(r.Key, true)
	return true, nil
}

// Refresh reads what is deployed, so that no payment has to, and reports whether that has changed. After an error the last result stays,
// because the outage of one partition must not stop the payments of the others.
func (w *Watch) Refresh(ctx context.Context) (hasChanged bool, _ error) {
	processes, err := w.Latest(ctx, watchedFlows...)
	if err != nil {
		return false, err
	}
	now := deployments{}
	for _, p := range processes {
		now[p.BpmnProcessId] = !upgrade.IsBuiltIn(p)
	}
	w.first.CompareAndSwap(nil, &now)
	before := w.latest.Swap(&now)
	return before != nil && !maps.Equal(*before, now), nil
}

// storedModel is the choice that releases from data format 4 to 8 stored at a tenant's first payment.
type storedModel struct {
	Legs     bool `json:"legs"`
	isStored bool
}

func (w *Watch) readModel(ctx context.Context, d FormerDefault) (model storedModel, _ error) {
	key := sdk.OnceKey{Tenant: d.Tenant, API: "payment.model", Key: d.Scheme}
	if known, isKnown := w.models.Load(key); isKnown {
		return known.(storedModel), nil
	}
	view, err := w.Engine.Lookup(ctx, key)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return model, err
	}
	if i := slices.IndexFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == "model" }); i >= 0 {
		model.isStored = true
		if err := json.Unmarshal(view.Journal[i].Variables, &model); err != nil {
			return model, fmt.Errorf("the stored payment model of tenant %q: %w", d.Tenant, err)
		}
	}
	w.models.Store(key, model)
	return model, nil
}
