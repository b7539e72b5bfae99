package api

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/internal/payment"
)

// Created is the answer to what starts a payment.
type Created struct {
	TransactionID string `json:"transactionId"`
}

// createTransfer serves POST /channel/transfer. The same caller's id with the same request gets the same answer,
// also much later and from another hub; with another request it is refused.
func (a *API) createTransfer(r *http.Request) reply {
	in, p := a.take(r, apiTransfer)
	if p != nil {
		return refuse(p)
	}
	in.directory = a.orders.Directories[in.caller.ID]
	request, order, own := readTransfer(&in)
	order.Kind, order.API, order.Via = payment.KindTransfer, apiTransfer, one(r, &in.mistakes, headerPayee)
	return warnOfUnread(a.submit(r, in, order, channelNames), in.body, own, request, instructionFields{})
}

// readTransfer reads the body of a transfer or a request to pay. own is that of [readInstruction].
func readTransfer(in *posted) (request TransferRequest, o intake.Order, own []string) {
	if decode(in.body, &request, &in.mistakes) {
		checked := request
		payer, ofProgram := &checked.Payer.PartyIDInfo, in.directory.PayerOf(in.program)
		if payer.ID == "" && ofProgram.ID != "" { // Intake fills it in.
			payer.Type, payer.ID = ofProgram.Type, ofProgram.ID
		}
		if payer.ID == "" && in.directory.LacksPayerOf(in.program) {
			in.mistakes.add(codeMissing, "payer", directory.NoPayer, in.program)
		}
		checked.validate(&in.mistakes)
	}
	o = intake.Order{
		Payer: request.Payer.PartyIDInfo, Payee: request.Payee.PartyIDInfo, Amount: request.Amount, PayerCurrency: request.PayerCurrency,
		Confirm: request.Confirm, Authentication: request.AuthenticationType,
		Channel: intake.Channel{Body: in.body, CustomData: customData(request.CustomData)},
	}
	o.StartBy, _ = request.expires()        // validate has reported a malformed one
	_ = json.Unmarshal(in.body, &o.Details) // a merchant's code of another type is skipped
	o.Instruction, own = readInstruction(in.body)
	o.Instruction.Labels.Reference = request.ClientRefID
	if slices.Contains(own, "payee.bankCode") {
		o.Channel.OwnBankCode = intake.FieldPayeeBankCode
	}
	return request, o, own
}

func customData(all []CustomDatum) (data []intake.Datum) {
	for _, d := range all {
		data = append(data, intake.Datum(d))
	}
	return data
}
