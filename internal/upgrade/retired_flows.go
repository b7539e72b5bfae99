package upgrade

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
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

// RefreshInterval is how often [RetiredFlows.Refresh] should run, and so how long a deployment may go unnoticed.
const RefreshInterval = time.Second

// RetiredFlows finds the tenants that rely on a retired flow without binding it. It is safe for concurrent use.
type RetiredFlows struct {
	// Latest returns the latest version of each process that is deployed.
	Latest func(ctx context.Context, ids ...string) ([]*enginepb.LatestProcess, error)
	Lookup func(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)

	// isChanged has an entry for each watched flow that is deployed. It is nil before the first read.
	isChanged atomic.Pointer[map[string]bool]
	models    sync.Map // storedModel by sdk.OnceKey
}

// Check returns an *UnboundError if the tenant relies on the retired flow, and the engine's error if that cannot be read.
func (r *RetiredFlows) Check(ctx context.Context, d FormerDefault) error {
	if r.isChanged.Load() == nil {
		if err := r.Refresh(ctx); err != nil {
			return err
		}
	}
	isChanged := *r.isChanged.Load()
	if _, isDeployed := isChanged[d.Flow]; !isDeployed {
		return nil
	}
	for _, id := range append([]string{d.Flow}, calledFlows[d.Flow]...) {
		if isChanged[id] {
			return &UnboundError{d, "a changed copy of " + id + " is deployed, whose checks the default flow would skip"}
		}
	}
	if d.ChoseLegs || d.Flow == flows.GSMATransfer { // The stored model never chose that flow.
		return nil
	}
	switch model, err := r.readModel(ctx, d); {
	case err != nil:
		return err
	case model.isStored && !model.Legs:
		return &UnboundError{d, "it has paid with " + d.Flow + " so far"}
	case !model.isStored && d.ByRoles:
		return &UnboundError{d, "this node lacks the role connectors, so other workers may be serving " + d.Flow}
	}
	return nil
}

// Refresh reads what is deployed, so that no payment has to. After an error the last result stays, because the outage of one partition
// must not stop the payments of the others.
func (r *RetiredFlows) Refresh(ctx context.Context) error {
	latest, err := r.Latest(ctx, watchedFlows...)
	if err != nil {
		return err
	}
	isChanged := map[string]bool{}
	for _, p := range latest {
		isChanged[p.BpmnProcessId] = !IsBuiltIn(p)
	}
	r.isChanged.Store(&isChanged)
	return nil
}

// storedModel is the choice that releases from data format 4 to 8 stored at a tenant's first payment.
type storedModel struct {
	Legs     bool `json:"legs"`
	isStored bool
}

func (r *RetiredFlows) readModel(ctx context.Context, d FormerDefault) (model storedModel, _ error) {
	key := sdk.OnceKey{Tenant: d.Tenant, API: "payment.model", Key: d.Scheme}
	if known, isKnown := r.models.Load(key); isKnown {
		return known.(storedModel), nil
	}
	view, err := r.Lookup(ctx, key)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return model, err
	}
	if i := slices.IndexFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == "model" }); i >= 0 {
		model.isStored = true
		if err := json.Unmarshal(view.Journal[i].Variables, &model); err != nil {
			return model, fmt.Errorf("the stored payment model of tenant %q: %w", d.Tenant, err)
		}
	}
	r.models.Store(key, model)
	return model, nil
}
