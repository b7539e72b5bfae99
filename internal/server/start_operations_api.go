package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
)

// startOperationsAPI serves the operations API over the store, if there is one, and the job by which operators act. payments and box are nil
// when the hub has no tenants. What it returns ends streams of events; the listener waits for them.
func (n *node) startOperationsAPI(ctx context.Context, client *sdk.Client, store *ops.Store, payments *api.API, box *inbox.Inbox, l *ledgers, mux *http.ServeMux) (end func(), err error) {
	kinds, err := n.fourEyes()
	if err != nil {
		return nil, err
	}
	options := []operations.Option{
		operations.Logger(n.log), operations.FourEyes(n.Operations.ApprovalTime, kinds...), operations.Actions(operator{client}, nil),
		operations.Authorize(n.gate()), operations.Ledgers(l.books), operations.MaskFields(n.Mask.Fields),
	}
	if n.HasRole("engine") || n.HasRole("gateway") {
		options = append(options, operations.Engines(n.clusterFacts))
	}
	if payments != nil {
		reconciler, err := n.startReconciliation(ctx, client, store, box, l)
		if err != nil {
			return nil, err
		}
		options = append(options, operations.Actions(operator{client}, payments), operations.Inbox(box), operations.Reconciles(reconciler))
	}
	a := operations.New(store, options...)
	a.Register(mux)
	n.actions = a
	if n.guard != nil {
		n.guard.SetApprovals(a.UseApproval)
	}
	if payments != nil {
		api.Operators(a)(payments) // each needs the other
	}
	return a.Close, n.serveJobs(ctx, client, "operators", a.Handlers())
}

// anonymousOperators reports whether operators need no identity, as in payhub dev, which only this machine reaches.
func (n *node) anonymousOperators() bool {
	return n.dev && (n.guard == nil || !n.guard.Policy().Strict)
}

// gate names the operator behind a request. With a guard, the route's rule has been checked before.
func (n *node) gate() operations.Gate {
	switch {
	case n.anonymousOperators():
		return operations.Loopback
	case n.guard == nil:
		return operations.Certificates(n.Operations.Operators...)
	}
	return func(r *http.Request, needs operations.Permission) (string, error) {
		access, ok := auth.FromContext(r.Context())
		switch {
		case !ok:
			return "", errors.New("the request was not authenticated")
		case needs == operations.Repair || needs == operations.Money: // a handler may need more than its route
			return access.Name, access.Check(auth.Action(needs), auth.Resource{AnyTenant: true})
		}
		return access.Name, nil
	}
}

// decides says who sends an operator's request: whom the certificate names; in dev nothing proves it, and who is named is believed.
func (n *node) decides(r *http.Request, named string) string {
	if n.anonymousOperators() && named != "" {
		return named
	}
	actor, _ := n.gate()(r, operations.Money) // who may not is refused before
	return actor
}

// mayOperate is the gate for the endpoints of operators that the payment API has.
func (n *node) mayOperate(r *http.Request, _ string) error {
	gate := n.gate()
	_, repair := gate(r, operations.Repair)
	_, money := gate(r, operations.Money)
	return errors.Join(repair, money)
}

// fourEyes returns the actions that need an approval.
func (n *node) fourEyes() ([]contract.ActionKind, error) {
	var kinds []contract.ActionKind
	for _, name := range n.Operations.FourEyes {
		if !slices.Contains(contract.ActionKinds(), contract.ActionKind(name)) {
			return nil, failed("start", fmt.Sprintf("operations.fourEyes: there is no action %q", name), fmt.Sprintf("use any of %v", contract.ActionKinds()))
		}
		kinds = append(kinds, contract.ActionKind(name))
	}
	if len(kinds) > 0 { // funding creates money, and a list written before it existed cannot name it
		kinds = append(kinds, contract.ActionFund)
	}
	if n.guard != nil && n.guard.Policy().EngineFourEyes {
		kinds = append(kinds, contract.ActionEngine)
	}
	return kinds, nil
}
