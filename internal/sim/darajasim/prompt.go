package darajasim

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"

	"github.com/payhub/payhub/internal/sim"
)

// Customer decides a prompt. It sets the transaction's Code, now or later, and sends its callback. It returns the status of the
// response: 200, [NoResponse], or 429 or 500 if the prompt is not accepted. It is called with [Simulator.Locker] held.
type Customer func(r *http.Request, t *Transaction, callbackURL string) (status int)

// Locker guards the transactions.
func (s *Simulator) Locker() sync.Locker { return &s.mu }

const maxAccountReference = 12

func (s *Simulator) prompt(f fields) (int, any) {
	shillings, ok := shillingsOf(f)
	missing := func(name string) bool { return f.text(name) == "" }
	if !ok || slices.ContainsFunc([]string{"BusinessShortCode", "Password", "Timestamp", "CallBackURL"}, missing) {
		return badRequest()
	}
	t := &Transaction{Kind: "prompt", Phone: f.text("PhoneNumber"), Account: f.text("AccountReference"), Shillings: shillings}
	var status int
	switch {
	case s.Customer != nil:
		status = s.Customer(f.request, t, f.text("CallBackURL"))
	case len(t.Account) > maxAccountReference:
		return badRequest()
	default:
		status = s.process(t, f.text("CallBackURL"), func() string { return t.codeByPhone("1037", "4") }, t.PromptCallback)
	}
	switch status {
	case http.StatusInternalServerError:
		return fault(status, "500.001.1000", "System error")
	case http.StatusTooManyRequests:
		return spikeArrest()
	}
	s.add(t)
	return status, t.withIDs(object{"ResponseCode": "0", "ResponseDescription": "Success. Request accepted for processing"})
}

func (s *Simulator) queryPrompt(f fields) (int, any) {
	t := s.byID[f.text("CheckoutRequestID")]
	switch {
	case t == nil:
		return fault(http.StatusInternalServerError, "500.001.1001", "The transaction does not exist")
	case t.Code == "" || f.fault == sim.Lagging:
		return fault(http.StatusInternalServerError, "500.001.1001", "The transaction is being processed")
	}
	return http.StatusOK, t.withIDs(object{"ResponseCode": "0", "ResultCode": t.Code, "ResultDesc": ""})
}

func (s *Simulator) queryPromptWithReceipt(f fields) (int, any) {
	status, response := s.queryPrompt(f)
	if t := s.byID[f.text("CheckoutRequestID")]; status == http.StatusOK && t.Code == "0" {
		response.(object)["MpesaReceiptNumber"] = t.Receipt
	}
	return status, response
}

// PromptCallback returns the body of the callback of a prompt that has its result.
func (t *Transaction) PromptCallback(shillings int64) any {
	callback := t.withIDs(object{"ResultCode": json.Number(t.Code), "ResultDesc": ""})
	if t.Code == "0" {
		callback["CallbackMetadata"] = object{"Item": []object{
			{"Name": "Amount", "Value": shillings},
			{"Name": "MpesaReceiptNumber", "Value": t.Receipt},
			{"Name": "PhoneNumber", "Value": t.Phone},
			{"Name": "Balance"},
		}}
	}
	return object{"Body": object{"stkCallback": callback}}
}

func (t *Transaction) withIDs(body object) object {
	body["CheckoutRequestID"], body["MerchantRequestID"] = t.ID, "merchant-"+t.ID
	return body
}
