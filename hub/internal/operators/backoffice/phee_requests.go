package backoffice

import (
	"encoding/csv"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
)

// pheeRequest is a request to pay, or a collection, with the field names of Payment Hub EE.
type pheeRequest struct {
	WorkflowInstanceKey int64   `json:"workflowInstanceKey,string"`
	TransactionID       string  `json:"transactionId"`
	StartedAt           *string `json:"startedAt"`
	CompletedAt         *string `json:"completedAt"`
	State               string  `json:"state"`
	Amount              string  `json:"amount"`
	Currency            string  `json:"currency"`
	Direction           string  `json:"direction"`
	AuthType            string  `json:"authType"`
	InitiatorType       string  `json:"initiatorType"`
	Scenario            string  `json:"scenario"`
	ExternalID          string  `json:"externalId"`
	ClientCorrelationID string  `json:"clientCorrelationId"`
	ErrorInformation    string  `json:"errorInformation"`

	pheePayee
	pheePayer
}

// pheeRequestStates are Payment Hub EE's words for the states of requests to pay and of collections.
var pheeRequestStates = map[string][]string{
	"RECEIVED":    {string(contract.RequestReceived)},
	"IN_PROGRESS": {string(contract.RequestPending), string(contract.Reserved)},
	"ACCEPTED":    {string(contract.RequestAccepted), string(contract.Committed)},
	"REJECTED":    {string(contract.RequestRejected)},
	"FAILED":      {string(contract.Aborted)},
	"UNKNOWN":     {string(contract.InDoubt)},
}

func (r *request) pheeRequestOf(t *ops.Transfer, tenant string) pheeRequest {
	common, d := r.pheeTransferOf(t, tenant), &t.Details
	externalID := t.ClientRef
	if !t.Request && d.Summary != nil {
		externalID = d.Summary.Receipt
	}
	return pheeRequest{
		WorkflowInstanceKey: t.InstanceKey, TransactionID: t.TransactionID, StartedAt: common.StartedAt, CompletedAt: common.CompletedAt,
		State: pheeStatus(pheeRequestStates, t.State), Amount: t.Amount, Currency: t.Currency, Direction: common.Direction,
		AuthType: d.AuthType, InitiatorType: d.InitiatorType, Scenario: d.Scenario, ExternalID: externalID, ClientCorrelationID: t.CorrelationID,
		ErrorInformation: t.Reason, pheePayee: common.pheePayee, pheePayer: common.pheePayer,
	}
}

// pheeRequests serves GET /api/v1/transactionRequests.
func (a *pheeAPI) pheeRequests(r *request) (any, error) {
	q, err := r.pheeQuery(pheeRequestStates)
	if err != nil {
		return nil, err
	}
	q.filter.Requests = true
	q.filter.Reference, q.filter.ClientRef = q.filter.ClientRef, "" // externalId may be a receipt
	list, err := a.listPage(r, q)
	if err != nil {
		return nil, err
	}
	return pheePageOf(list, q.number, q.size, func(t *ops.Transfer) pheeRequest { return r.pheeRequestOf(t, q.tenant) }), nil
}

// exportRequests serves POST /api/v1/transactionRequests?command=export: requests to pay that fit any of some ids, as CSV. The
// body names lists of ids by what they are.
func (a *pheeAPI) exportRequests(r *request) (any, error) {
	tenant, err := r.tenant()
	if err != nil {
		return nil, err
	}
	q, err := r.query("command", "page", "size", "sortedOrder", "startFrom", "startTo", "state")
	if err != nil {
		return nil, err
	}
	if command := q.Get("command"); command != "" && !strings.EqualFold(command, "export") {
		return nil, wrong("command must be export, not %q", action.Short(command))
	}
	var body map[string][]string
	if err := r.read(&body); err != nil {
		return nil, err
	}
	base := ops.TransferFilter{Requests: true, AnyTenant: tenant}
	if base.States, err = statesIn(pheeRequestStates, q.Get("state")); err != nil {
		return nil, err
	}
	if base.Started, err = q.period("startFrom", "startTo"); err != nil {
		return nil, err
	}
	all, err := a.requestsBy(r, base, body)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, refuse(http.StatusNotFound, "see GET /api/v1/transactionRequests", "no request to pay matches")
	}
	return document{csvType, func(w io.Writer) error { return a.writeRequests(r, w, all, tenant) }}, nil
}

// requestsBy finds requests by the ids of a body.
func (a *pheeAPI) requestsBy(r *request, base ops.TransferFilter, body map[string][]string) ([]ops.Transfer, error) {
	var filters []ops.TransferFilter
	var keys []int64
	for name, ids := range body {
		for _, id := range ids {
			f := base
			switch strings.ToLower(name) {
			case "transactionid":
				f.TransactionID = id
			case "payerid":
				f.PayerID = id
			case "payeeid":
				f.PayeeID = id
			case "externalid":
				f.Reference = id
			case "clientcorrelationid":
				f.CorrelationID = id
			case "state":
				states, err := statesIn(pheeRequestStates, id)
				if err != nil {
					return nil, err
				}
				f.States = states
			case "workflowinstancekey":
				key, err := action.ParseKey(name, json.Number(id))
				if err != nil {
					return nil, err
				}
				keys = append(keys, key)
				continue
			default:
				return nil, wrong("requests cannot be found by %q, only by transactionId, payerId, payeeId, externalId, "+
					"clientCorrelationId, workflowInstanceKey or state", action.Short(name))
			}
			filters = append(filters, f)
		}
	}
	if len(filters)+len(keys) > mostChecked {
		return nil, refuse(http.StatusUnprocessableEntity, "split the request", "the request has more than %d ids", mostChecked)
	}
	all, isCut, err := a.unite(r, filters)
	if isCut {
		return nil, refuse(http.StatusUnprocessableEntity, "narrow the period with startFrom and startTo",
			"an id or a state matches more than %d requests", mostUnited)
	}
	for _, key := range keys {
		if err != nil {
			return nil, err
		}
		var t ops.Transfer
		t, err = payments.OfInstance(r.Context(), a.store, key)
		if err == nil && !slices.ContainsFunc(all, func(o ops.Transfer) bool { return o.InstanceKey == key }) {
			all = append(all, t)
		}
	}
	return all, err
}

func (a *pheeAPI) writeRequests(r *request, w io.Writer, all []ops.Transfer, tenant string) error {
	out := csv.NewWriter(w)
	rows := [][]string{{
		"workflowInstanceKey", "transactionId", "startedAt", "completedAt", "state", "payeeDfspId", "payeePartyId", "payeePartyIdType", "payerDfspId", "payerPartyId",
		"payerPartyIdType", "amount", "currency", "direction", "externalId", "clientCorrelationId", "errorInformation",
	}}
	for i := range all {
		t := r.pheeRequestOf(&all[i], tenant)
		rows = append(rows, a.harmless(r.Context(), rows[0], []string{
			strconv.FormatInt(t.WorkflowInstanceKey, 10), t.TransactionID, timeOf(all[i].StartedAt), timeOf(all[i].EndedAt), t.State,
			t.pheePayee.DFSP, t.pheePayee.ID, t.pheePayee.Type, t.pheePayer.DFSP, t.pheePayer.ID, t.pheePayer.Type, t.Amount, t.Currency, t.Direction,
			t.ExternalID, t.ClientCorrelationID, t.ErrorInformation,
		}))
	}
	return out.WriteAll(rows)
}
