package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

// gsmaTransfer serves POST /channel/gsma/transfer: the caller's customer (debitParty) pays somebody (creditParty).
func (a *API) gsmaTransfer(r *http.Request) reply {
	in, p := a.take(r, apiGSMATransfer)
	if p != nil {
		return refuse(p)
	}
	order := parseGSMA(in.body, &in.mistakes)
	order.Kind, order.API, order.Via = payment.KindTransfer, apiGSMATransfer, one(r, &in.mistakes, headerPayee)
	order.Channel.GSMA = &intake.GSMA{Purpose: tenant.PurposeGSMATransfer}
	return a.submit(r, in, order, gsmaNames(headerPayee))
}
