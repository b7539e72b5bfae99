package enginequery_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/hub/internal/operators/enginequery"
	"github.com/payhub/payhub/internal/ops"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/testkit/opstest"
)

// filled gives the queries of a store with one instance, which waits at a failed job.
func filled(t *testing.T) *enginequery.Queries {
	t.Helper()
	store, err := ops.Open(context.Background(), opstest.NewFile(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	c := ops.NewChanges(1, 0)
	c.Progress = ops.Progress{Position: 1, Timestamp: 1}
	c.Instances[5] = &ops.InstanceChange{New: &ops.Instance{ProcessID: "pay", Version: 2, DefinitionKey: 3, StartedAt: 1000}}
	c.Instances[5].Add(5, ops.Event{Kind: ops.Entered, At: 1000, ElementID: "hold", Type: "SERVICE_TASK", Key: 6, ScopeKey: 5})
	c.Jobs[7] = &ops.Job{InstanceKey: 5, ElementKey: 6, Type: "hold", Error: "away", Retries: 1, CreatedAt: 1000}
	c.Incidents[8] = &ops.Incident{InstanceKey: 5, ElementKey: 6, JobKey: 7, ErrorType: "JOB_NO_RETRIES", Error: "away", CreatedAt: 1000}
	if err := store.Apply(context.Background(), c); err != nil {
		t.Fatal(err)
	}
	return enginequery.New(store)
}

// An instance is told in the API's words; without a definition in the store its name is its id.
func TestProcessInstance(t *testing.T) {
	got, err := filled(t).ProcessInstance(t.Context(), 5)
	want := rest.ProcessInstance{
		Key: 5, DefinitionID: "pay", DefinitionName: "pay", DefinitionVersion: 2, DefinitionKey: 3, StartDate: 1000, State: "ACTIVE", HasIncident: true,
		Tenant: "<default>", Tags: []string{},
	}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

func TestWhatAnInstanceHas(t *testing.T) {
	q := filled(t)
	s := rest.Search{All: []rest.Term{{Field: "processInstanceKey", Operator: rest.Equal, Values: []any{int64(5)}}}, Page: rest.Page{Limit: 10}}
	jobs, err := q.Jobs(t.Context(), s)
	if err != nil || len(jobs.Items) != 1 || jobs.Items[0].State != "FAILED" || !jobs.Items[0].Retried || jobs.Page.TotalItems != 1 {
		t.Errorf("%+v %v", jobs, err)
	}
	incidents, err := q.Incidents(t.Context(), s)
	if err != nil || len(incidents.Items) != 1 || incidents.Items[0].State != "ACTIVE" || incidents.Items[0].JobKey != 7 {
		t.Errorf("%+v %v", incidents, err)
	}
	counts, err := q.InstanceStatistics(t.Context(), 5)
	if diff := cmp.Diff([]rest.ElementStatistics{{ElementID: "hold", Active: 1, Incidents: 1}}, counts); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

// Errors of the store are the statuses that the API knows.
func TestErrors(t *testing.T) {
	q := filled(t)
	_, unknown := q.ProcessInstance(t.Context(), 9)
	_, all := q.Variables(t.Context(), rest.Search{Sort: "size"})
	_, model := q.ProcessDefinitionXML(t.Context(), 9)
	for want, err := range map[codes.Code][]error{codes.NotFound: {unknown, model}, codes.InvalidArgument: {all}} {
		for _, e := range err {
			if status.Code(e) != want {
				t.Errorf("%v, expected %s", e, want)
			}
		}
	}
}
