package upgrade

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit/retiredflows"
)

// site is the engine of an upgraded hub.
type site struct {
	deployed []*enginepb.LatestProcess
	model    string
	outage   error
}

func (s *site) watch() *RetiredFlows {
	return &RetiredFlows{
		Latest: func(context.Context, ...string) ([]*enginepb.LatestProcess, error) { return s.deployed, s.outage },
		Lookup: func(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
			if s.model == "" {
				return sdk.InstanceView{}, sdk.ErrNotFound
			}
			return sdk.InstanceView{Journal: []sdk.JournalEntry{{Name: "model", Variables: []byte(s.model)}}}, nil
		},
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
		"separate connectors with legs":   {site: site{deployed: deployed{builtIn(local)}, model: withLegs}, flow: local, byRoles: true},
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
	s := &site{outage: errors.New("no leader")}
	watch, d := s.watch(), FormerDefault{Flow: flows.LocalTransfer}
	if err := watch.Check(t.Context(), d); !errors.Is(err, s.outage) {
		t.Fatalf("before the first read: %v, want the outage", err)
	}
	s.outage = nil
	if err := watch.Check(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	for _, next := range []site{{deployed: []*enginepb.LatestProcess{changed(d.Flow)}}, {outage: errors.New("no leader")}} {
		s.deployed, s.outage = next.deployed, next.outage
		if err := watch.Refresh(t.Context()); !errors.Is(err, s.outage) {
			t.Fatal(err)
		}
		if _, isUnbound := errors.AsType[*UnboundError](watch.Check(t.Context(), d)); !isUnbound {
			t.Errorf("with %+v the tenant may pay", next)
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
