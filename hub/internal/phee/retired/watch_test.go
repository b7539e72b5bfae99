package retired

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// site is the engine and the store of a hub.
type site struct {
	deployed []*enginepb.LatestProcess
	model    string
	outage   error
	// unused is true if the store proves that the tenant has never paid with the flow.
	unused bool
	// exemption has the entries of the register.
	exemption []sdk.JournalEntry
}

func (s *site) CreateOnce(context.Context, sdk.Once) (sdk.Instance, bool, error) {
	return sdk.Instance{}, true, nil
}

func (s *site) AppendJournal(_ context.Context, entry sdk.Append) ([]byte, bool, error) {
	s.exemption = append(s.exemption, sdk.JournalEntry{Name: entry.Name})
	return nil, true, nil
}

func (s *site) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	switch {
	case key.API != "payment.model":
		return sdk.InstanceView{Journal: s.exemption}, nil
	case s.model == "":
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	return sdk.InstanceView{Journal: []sdk.JournalEntry{{Name: "model", Variables: []byte(s.model)}}}, nil
}

// watch returns that of a node which has just started.
func (s *site) watch() *Watch {
	return &Watch{
		Engine:    s,
		Latest:    func(context.Context, ...string) ([]*enginepb.LatestProcess, error) { return s.deployed, s.outage },
		NeverUsed: func(context.Context, FormerDefault) bool { return s.unused },
	}
}

func builtIn(id string) *enginepb.LatestProcess {
	return &enginepb.LatestProcess{BpmnProcessId: id, ResourceName: flows.BuiltInFolder + id}
}

func changed(id string) *enginepb.LatestProcess {
	return &enginepb.LatestProcess{BpmnProcessId: id, ResourceName: "screened.bpmn", Checksum: []byte("changed")}
}

func redeployed(id string) *enginepb.LatestProcess {
	sum := sha256.Sum256(retiredflows.BPMN(id))
	return &enginepb.LatestProcess{BpmnProcessId: id, ResourceName: "exported.bpmn", Checksum: sum[:]}
}

func TestWhoMustBindARetiredFlow(t *testing.T) {
	type deployed = []*enginepb.LatestProcess
	const withLegs, withoutLegs = `{"legs":true}`, `{"legs":false}`
	const local, scheme, lookup = flows.LocalTransfer, flows.MojaloopTransfer, flows.MojaloopPartyLookup
	for name, c := range map[string]struct {
		site    site
		flow    string
		byRoles bool
		cause   string
	}{
		"a new hub":                       {flow: local, byRoles: true},
		"a new hub with its own lookup":   {site: site{deployed: deployed{changed(lookup)}}, flow: scheme},
		"an unchanged flow":               {site: site{deployed: deployed{builtIn(local)}}, flow: local},
		"an unchanged copy":               {site: site{deployed: deployed{redeployed(local)}}, flow: local},
		"a changed copy":                  {site: site{deployed: deployed{changed(local)}, model: withLegs}, flow: local, cause: "changed"},
		"a changed copy of another flow":  {site: site{deployed: deployed{builtIn(local), changed(scheme)}}, flow: local},
		"a changed copy of a called flow": {site: site{deployed: deployed{builtIn(scheme), changed(lookup)}}, flow: scheme, cause: lookup},
		"a stored model without legs":     {site: site{deployed: deployed{builtIn(local)}, model: withoutLegs}, flow: local, cause: "so far"},
		"outside workers":                 {site: site{deployed: deployed{builtIn(local)}}, flow: local, byRoles: true, cause: "role"},
		"a copy that it has never used":   {site: site{deployed: deployed{changed(local)}, unused: true}, flow: local},
		"workers that it has never used":  {site: site{deployed: deployed{redeployed(local)}, unused: true}, flow: local, byRoles: true},
		"a stored model and no payment": {
			site: site{deployed: deployed{builtIn(local)}, model: withoutLegs, unused: true}, flow: local, cause: "so far",
		},
		"separate connectors with legs": {site: site{deployed: deployed{builtIn(local)}, model: withLegs}, flow: local, byRoles: true},
	} {
		d := FormerDefault{Tenant: "greenbank", Purpose: "payment-transfer", Flow: c.flow, ByRoles: c.byRoles}
		err := c.site.watch().Check(t.Context(), d)
		unbound, isUnbound := errors.AsType[*UnboundError](err)
		switch {
		case c.cause == "" && err == nil:
		case c.cause == "", !isUnbound, !strings.Contains(unbound.Cause, c.cause):
			t.Errorf("%s: %v, want the cause %q", name, err, c.cause)
		case !strings.Contains(err.Error(), "flows: {payment-transfer: "+c.flow+"}"):
			t.Errorf("%s: %q lacks the line to add", name, err)
		}
	}
}

func TestAnOutageNeverHidesAChangedCopy(t *testing.T) {
	outage, d := errors.New("no leader"), FormerDefault{Flow: flows.LocalTransfer}
	s := &site{deployed: []*enginepb.LatestProcess{changed(d.Flow)}, outage: outage}
	watch := s.watch()
	if err := watch.Check(t.Context(), d); !errors.Is(err, outage) {
		t.Fatalf("before the first read: %v, want the outage", err)
	}
	for _, s.outage = range []error{nil, outage} {
		if _, err := watch.Refresh(t.Context()); !errors.Is(err, s.outage) {
			t.Fatal(err)
		}
		if _, isUnbound := errors.AsType[*UnboundError](watch.Check(t.Context(), d)); !isUnbound {
			t.Errorf("with the error %v the tenant may pay", s.outage)
		}
	}
}

// The hub has no operations store, so only the node that sees the deployment can tell.
func TestALaterDeploymentStopsNoTenantEvenAfterARestart(t *testing.T) {
	const flow = flows.LocalTransfer
	tenants, err := tenant.New(tenant.Tenant{ID: "greenbank"})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ before, after []*enginepb.LatestProcess }{
		"a changed copy on a new hub":       {nil, []*enginepb.LatestProcess{changed(flow)}},
		"an unchanged copy on a new hub":    {nil, []*enginepb.LatestProcess{redeployed(flow)}},
		"a changed copy on an upgraded hub": {[]*enginepb.LatestProcess{builtIn(flow)}, []*enginepb.LatestProcess{changed(flow)}},
	} {
		s := &site{}
		guard := Guard{Watch: s.watch(), Tenants: tenants, ServesJobs: c.before != nil}
		for _, s.deployed = range [][]*enginepb.LatestProcess{c.before, c.after} {
			if err := guard.Refresh(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		for _, guard.Watch = range []*Watch{s.watch(), guard.Watch} {
			if err := guard.RequireBinding(t.Context(), tenants.All()[0], tenant.PurposeTransfer); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestAnExemptionOutlastsTheStoresRetention(t *testing.T) {
	d := FormerDefault{Flow: flows.LocalTransfer}
	s := &site{deployed: []*enginepb.LatestProcess{changed(d.Flow)}}
	for _, s.unused = range []bool{true, false} {
		if err := s.watch().Check(t.Context(), d); err != nil {
			t.Error(err)
		}
	}
}

func TestAFormerChoiceOfLegsExcusesNoChangedCopy(t *testing.T) {
	d := FormerDefault{Flow: flows.LocalTransfer, ByRoles: true, ChoseLegs: true}
	unchanged := site{deployed: []*enginepb.LatestProcess{builtIn(d.Flow)}, model: `{"legs":false}`}
	if err := unchanged.watch().Check(t.Context(), d); err != nil {
		t.Error(err)
	}
	screened := site{deployed: []*enginepb.LatestProcess{changed(d.Flow)}}
	if _, isUnbound := errors.AsType[*UnboundError](screened.watch().Check(t.Context(), d)); !isUnbound {
		t.Error("the tenant may pay without its copy")
	}
}
