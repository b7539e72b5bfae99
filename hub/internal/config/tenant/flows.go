package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

// The purposes that flows are started for.
const (
	PurposeTransfer           = "payment-transfer"        // POST /channel/transfer
	PurposeTransactionRequest = "transaction-request"     // POST /channel/transactionRequest
	PurposeCollection         = "collection"              // POST /channel/collection
	PurposeGSMATransfer       = "gsma-transfer"           // POST /channel/gsma/transfer
	PurposeGSMADeposit        = "gsma-deposit"            // POST /channel/gsma/deposit
	PurposeGSMATransaction    = "gsma-transaction"        // POST /channel/gsma/transaction
	PurposePartyRegistration  = "party-registration"      // POST /channel/partyRegistration
	PurposeBulkRegistration   = "party-bulk-registration" // POST /channel/partyRegistration/bulk
	PurposePartyRemoval       = "party-removal"           // POST /channel/partyRegistration/removal
	PurposePartyHolder        = "party-holder"            // POST /channel/partyRegistration/holder
	PurposeAccountValidation  = "account-validation"      // POST /accounts/validate/…
	PurposeRefund             = "refund"                  // a transfer back, linked to the first one
	PurposePayout             = "payout"                  // POST /channel/transfer to a party on a rail
	PurposeRailCollection     = "rail-collection"         // POST /channel/collection through a rail
	PurposeIncoming           = "incoming-payment"        // money that has arrived on a rail
	PurposeIncomingTransfer   = "incoming-transfer"       // POST /transfers of a Mojaloop scheme, for a flow with legs
)

// Purposes lists every purpose.
func Purposes() []string {
	return []string{
		PurposeTransfer, PurposeTransactionRequest, PurposeCollection, PurposeGSMATransfer, PurposeGSMADeposit,
		PurposeGSMATransaction, PurposePartyRegistration, PurposeBulkRegistration, PurposePartyRemoval, PurposePartyHolder,
		PurposeAccountValidation, PurposeRefund, PurposePayout, PurposeRailCollection, PurposeIncoming, PurposeIncomingTransfer,
	}
}

// defaultFlows serve the purposes that a tenant binds no flow for. localFlows and mojaloopFlows add those of each scheme.
var (
	defaultFlows = map[string]string{
		PurposePayout:            contract.PaymentPayout,
		PurposeRailCollection:    contract.PaymentCollection,
		PurposeIncoming:          contract.PaymentIncoming,
		PurposeAccountValidation: flows.AccountValidation,
		PurposeRefund:            flows.Refund,
	}
	localFlows = map[string]string{
		PurposeTransfer:           contract.PaymentBetweenAccounts,
		PurposeTransactionRequest: flows.RequestToPay,
		PurposePartyRegistration:  flows.PartyRegistration,
	}
	mojaloopFlows = map[string]string{
		PurposeTransfer:           contract.PaymentPayout,
		PurposeIncomingTransfer:   contract.PaymentCollection,
		PurposeTransactionRequest: flows.MojaloopRequestToPay,
		PurposePartyRegistration:  flows.MojaloopRegistration,
		PurposeBulkRegistration:   flows.MojaloopRegistrations,
		PurposePartyRemoval:       flows.MojaloopRemoval,
		PurposePartyHolder:        flows.MojaloopHolder,
	}
)

// Flow returns the process id of the flow that the tenant pays with.
func (t Tenant) Flow() string {
	id, _ := t.FlowFor(PurposeTransfer)
	return id
}

// FlowFor returns the process id of the flow for a purpose; ok is false if the tenant has none.
func (t Tenant) FlowFor(purpose string) (id string, ok bool) {
	if written, isBound := t.Flows[purpose]; isBound {
		id, _ = t.splitPin(written)
		return id, true
	}
	switch {
	case purpose == PurposeGSMATransfer:
		id = t.GSMA.DefaultFlow()
	case purpose == PurposeCollection:
		id = t.MPESA.DefaultFlow()
	case t.Scheme != SchemeMojaloop:
		id = cmp.Or(localFlows[purpose], defaultFlows[purpose])
	case purpose == PurposeTransfer && t.UsesPheeFlows(): // The scheme is no rail of such a tenant.
		id = flows.MojaloopTransfer
	case purpose != PurposeIncomingTransfer || !t.UsesPheeFlows():
		id = cmp.Or(mojaloopFlows[purpose], defaultFlows[purpose])
	}
	return id, id != ""
}

// Binds reports whether the tenant's settings name the flow of a purpose.
func (t Tenant) Binds(purpose string) bool {
	_, isBound := t.Flows[purpose]
	return isBound
}

// BoundPurposes lists the purposes whose flow the tenant's settings name.
func (t Tenant) BoundPurposes() []string { return slices.Sorted(maps.Keys(t.Flows)) }

// UsesPheeFlows reports whether the tenant's Mojaloop messages go to Payment Hub EE's flows. By default they do if it pays with a
// published one.
func (t Tenant) UsesPheeFlows() bool {
	pays := t.Flows[PurposeTransfer]
	published := strings.HasPrefix(pays, "PayerFundTransfer") || strings.HasPrefix(pays, "payer-fund-transfer")
	return t.Scheme == SchemeMojaloop && (t.Mojaloop.Flows == "phee" || t.Mojaloop.Flows == "" && published)
}

// splitPin splits an entry of Flows, which is ID or ID@PIN, and puts the tenant's id in the place of {dfspid}.
func (t Tenant) splitPin(written string) (id, pin string) {
	id, pin, _ = strings.Cut(written, "@")
	return strings.ReplaceAll(id, "{dfspid}", t.ID), pin
}

// Pins returns the version number or version tag of each flow that does not start in its latest version, by process id.
func (t Tenant) Pins() (pins map[string]string) {
	for _, written := range t.Flows {
		if !strings.Contains(written, "@") {
			continue
		}
		if pins == nil {
			pins = map[string]string{}
		}
		id, pin := t.splitPin(written)
		pins[id] = pin
	}
	return pins
}

func (t Tenant) checkFlows() error {
	pins := map[string]string{}
	for _, purpose := range t.BoundPurposes() {
		written := t.Flows[purpose]
		id, pin := t.splitPin(written)
		number, notNumber := strconv.ParseInt(pin, 10, 32)
		earlier, twice := pins[id]
		switch {
		case !slices.Contains(Purposes(), purpose):
			return fmt.Errorf("it has a flow for %q, which is not a known purpose (use %s)", purpose, strings.Join(Purposes(), ", "))
		case purpose == PurposeTransfer && id == "":
			return errors.New("it has no flow (name the process id of one)")
		case strings.Contains(written, "@") && (pin == "" || notNumber == nil && number < 1):
			return fmt.Errorf("flows.%s is %q: write a version from 1 on, or a version tag, after the @", purpose, written)
		case pin != "" && strings.Contains(id, "{"):
			return fmt.Errorf("flows.%s is %q: an id that each request completes cannot be pinned", purpose, written)
		case twice && earlier != pin:
			return fmt.Errorf("flows binds %s in two versions: give all its purposes the same one", id)
		}
		pins[id] = pin
	}
	return nil
}
