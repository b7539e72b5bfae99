package flows

import "embed"

// CallbackDelivery is the process id of the flow that calls a caller back. The hub starts it together with a payment whose
// request named an X-CallbackURL.
const CallbackDelivery = "callback-delivery"

// AccountValidation is the process id of the flow that asks a tenant's account system for an account.
const AccountValidation = "account-validation"

// PartyRegistration is the process id of the flow that registers a party of a tenant without a scheme: by asking its account system.
const PartyRegistration = "party-registration"

//go:embed hub/*.bpmn
var hubFiles embed.FS

// hubFlows are the hub's own: they move no money.
func hubFlows() []Flow {
	return []Flow{
		{
			ProcessID: CallbackDelivery, File: "hub/callback-delivery.bpmn", files: &hubFiles,
			Summary: "waits until a payment is final, and sends the callback",
		},
		{
			ProcessID: AccountValidation, File: "hub/account-validation.bpmn", files: &hubFiles,
			Summary: "checks an account at a tenant's account system",
		},
		{
			ProcessID: PartyRegistration, File: "hub/party-registration.bpmn", files: &hubFiles,
			Summary: "checks at a tenant's account system that an identifier belongs to an account",
		},
	}
}
