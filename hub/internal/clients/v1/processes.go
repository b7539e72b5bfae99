package v1

import (
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/journal"
)

// apiProcess is the namespace of the keys with which callers start granted processes.
const apiProcess = "process.start"

// processRequest is the body of POST /v1/processes/{process}/instances.
type processRequest struct {
	Variables map[string]json.RawMessage `json:"variables,omitempty"`
}

type processInstance struct {
	ID      int64  `json:"id,string"`
	Process string `json:"process"`
	Version int32  `json:"version"`
}

// startProcess starts a process that the caller's tenant has granted payments. Those payments are keyed by the caller's key.
func (a *API) startProcess(r *rest.Request) (rest.Response, error) {
	var body processRequest
	if err := r.Decode("ProcessRequest", &body); err != nil {
		return rest.Response{}, err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return rest.Response{}, err
	}
	process := r.PathValue("process")
	if a.IsGranted == nil || !a.IsGranted(r.Tenant.ID, process) {
		return rest.Response{}, rest.Errorf(rest.NotFound, "this tenant has no grant for such a process")
	}
	content, err := json.Marshal(body.Variables) // It sorts the names.
	if err != nil {
		return rest.Response{}, err
	}
	once := sdk.Once{
		OnceKey:  sdk.OnceKey{Tenant: r.Tenant.ID, API: apiProcess, Key: journal.TransactionID(r.Tenant.ID, process, key)},
		BodyHash: intake.Hash(content), ProcessID: process, Variables: json.RawMessage(content),
	}
	if err := a.Orders.CheckRecovered(r.Context()); err != nil {
		return rest.Response{}, problemOf(err)
	}
	accepted, err := a.Orders.StartFlow(r.Context(), once)
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	view, err := a.Engine.Lookup(r.Context(), once.OnceKey)
	if err != nil {
		return rest.Response{}, err
	}
	auth.NoteEffect(r.Context(), "the process %s is started as instance %d", process, view.Key)
	response := created("", accepted.Repeated, processInstance{ID: view.Key, Process: process, Version: view.Version})
	response.Header.Del("Location") // /v1 cannot read an instance.
	return response, nil
}
