package contract

import "encoding/json"

// VarIncomingTransferID is the id of a transfer that a scheme brought, in a flow that began with its quote, as Payment Hub EE's does. The key of
// its credit derives from it.
const VarIncomingTransferID = "incomingTransferId"

// NameIncoming gives the variables of a transfer that a scheme brought the names that those of a payment have, as far as the flows need them
// that settle what came too late ([LatePayment]). Variables of a payment stay as they are.
func NameIncoming(variables map[string]json.RawMessage) {
	var body struct {
		ID     json.RawMessage `json:"transferId"`
		Amount json.RawMessage `json:"amount"`
	}
	if id := variables[VarIncomingTransferID]; id != nil {
		body.ID = id
	} else if variables[VarTransactionID] != nil || json.Unmarshal(variables[VarBody], &body) != nil || body.ID == nil {
		return
	}
	variables[VarTransactionID], variables[VarAmount], variables[VarPayeeTenant] = body.ID, body.Amount, variables[VarTenant]
	delete(variables, VarTenant) // the payer's: it is at another institution
}

// IncomingState is the state of a transfer that a scheme brought for a customer of ours, from the root variables of its instance, a JSON
// object. A flow that credits before the scheme has decided keeps transferState at RECEIVED until then.
// Variables that cannot be read give IN_DOUBT.
func IncomingState(variables []byte) Status {
	var v struct {
		Check  Result `json:"check"`
		Quote  Result `json:"quote"` // of one that is reserved first: would the ledger take it?
		Credit Result `json:"credit"`
		State  string `json:"transferState"` // what the scheme was told last, or has decided
	}
	if err := json.Unmarshal(variables, &v); err != nil {
		return Status{State: InDoubt, Reason: "the transfer's variables cannot be read: " + err.Error()}
	}
	switch {
	case v.Credit.Outcome == Done && v.State == "RECEIVED":
		return Status{State: Reserved, Step: VarCredit}
	case v.Credit.Outcome == Done && v.State == "ABORTED":
		return doubt(string(OpReverse), "the scheme aborted the transfer, and the credit is not reversed yet")
	case v.Credit.Outcome == Done:
		return Status{State: Committed, Step: VarCredit}
	case v.Credit.Outcome == Unknown:
		return doubt(VarCredit, "it is not known whether the payee is credited")
	case v.Credit.Outcome == Rejected && v.State == "COMMITTED": // the payer has paid, and the flow tries until the credit is done
		return doubt(VarCredit, "the scheme has settled the transfer, and the payee's account system rejects the credit: "+v.Credit.why())
	case v.Credit.Outcome == Rejected:
		return aborted(VarCredit, v.Credit)
	case v.Check.Outcome == Rejected:
		return aborted(VarCredit, v.Check)
	case v.Quote.Outcome == Rejected:
		return aborted(VarQuote, v.Quote)
	case v.State == "ABORTED":
		return aborted(VarCredit, Result{Reason: "the scheme gave the transfer up"})
	case v.State == "RESERVED", v.State == "COMMITTED":
		return Status{State: Reserved, Step: VarCredit}
	}
	return Status{State: Received, Step: VarCredit}
}
