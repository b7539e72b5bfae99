package api

import (
	"net/http"

	"github.com/payhub/payhub/flows/contract"
)

// cancelWorkflow serves POST /channel/workflow/{key}/cancel. A payment whose flow was cancelled on its way stays in doubt:
// cancelling moves no money back.
func (a *API) cancelWorkflow(r *http.Request) reply {
	var v violations
	key := engineKey(&v, "key", Number(r.PathValue("key")))
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	return a.order(r, contract.OperatorAction{Kind: contract.ActionCancel, Targets: []contract.ActionTarget{{Instance: key}}}, "cancelled", "key")
}
