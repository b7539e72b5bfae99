package payments

import (
	"context"
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// runsOnZeebe reports whether the hub's engine is a plain Zeebe, where /v1 starts a payment and then cannot return it.
func runsOnZeebe(ctx context.Context, a *kit.App, tenant string) bool {
	_, err := transferState(ctx, a, "payment create", tenant, uuid.Nil.String())
	return err != nil && kit.AsFailure(err).HTTPStatus == http.StatusNotImplemented
}

// resubmitToChannel handles an error of /v1 for an order that an earlier release of this command would have paid or recognized: the hub
// has no /v1, the key or the amount has a form that only /channel accepts, or that release has sent the order before. Both APIs derive
// the same id from a key, so this cannot make a second payment.
func resubmitToChannel(ctx context.Context, a *kit.App, o transferOrder, v1Error error) (string, error) {
	rejections := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity}
	if !slices.Contains(rejections, kit.AsFailure(v1Error).HTTPStatus) {
		return "", v1Error
	}
	id, err := submitToChannel(ctx, a, o)
	if err != nil && kit.AsFailure(err).HTTPStatus == http.StatusForbidden { // a key with limited accounts may use only /v1
		return "", v1Error
	}
	return id, err
}

// submitToChannel sends the request of the earlier releases. Its hash is stored, so it never changes.
func submitToChannel(ctx context.Context, a *kit.App, o transferOrder) (string, error) {
	party := func(id, fsp string) map[string]any {
		info := map[string]string{"partyIdType": o.partyType, "partyIdentifier": id}
		if fsp != "" {
			info["fspId"] = fsp
		}
		return map[string]any{"partyIdInfo": info}
	}
	var created struct {
		TransactionID string `json:"transactionId"`
	}
	err := a.CallHTTP(ctx, "payment create", kit.HTTPCall{
		Method: http.MethodPost, Path: "/channel/transfer",
		Header: map[string]string{"Platform-TenantId": o.tenant, "X-CorrelationID": o.id},
		Body: map[string]any{
			"payer": party(o.payer, ""), "payee": party(o.payee, o.payeeFSP),
			"amount": map[string]string{"amount": o.amount, "currency": o.currency},
		},
	}, &created)
	return created.TransactionID, err
}
