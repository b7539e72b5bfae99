package upgrade

import (
	"fmt"
	"strconv"
)

// RetiredSetting is a key that an earlier release had. A file, a variable or stored settings may still give it the value that is now
// the only behaviour.
type RetiredSetting struct {
	// Value is empty if any value is accepted, or if the loader compares it with other settings.
	Key, Value string
	// Otherwise tells a site with any other value what to change.
	Otherwise string
}

// DefaultFlows is the retired choice between flows with and without legs.
const DefaultFlows = "hub.defaultFlows"

// PreviousStore is the retired place of the store that a recovery reads.
const PreviousStore = "operations.previousStore"

// RetiredSettings are those of a node.
var RetiredSettings = []RetiredSetting{
	{
		Key: DefaultFlows, Value: "legs",
		Otherwise: "a tenant that binds no flow now pays with legs. Remove the key. To stay on the flow that your hub has deployed, give each " +
			"tenant flows: {payment-transfer: local-transfer}, or on Mojaloop " +
			"flows: {payment-transfer: mojaloop-transfer, incoming-transfer: mojaloop-incoming-transfer}",
	},
	{"hub.secretReferences", "strict", "config apply accepts {{secrets.NAME}} only in secrets, user names and URLs. Remove the key"},
	{"connectors.http.likeCamunda", "true", "a REST task works as in Camunda, and sets only the variables that it maps. " + retest},
	{"connectors.http.checkTokenHosts", "true", "connectors.http.hosts applies to OAuth token endpoints too. List them, and remove the key"},
	{"gateway.security.moneyJobs", "named", "a worker gets only the money jobs that its jobTypes name. Remove the key"},
	{"gateway.security.paymentStarts", "hub", "starting a process that can pay needs the role channel. Remove the key"},
	{Key: PreviousStore},
}

// RetiredTenantSettings are those of an entry of hub.tenants. A key leads through lists, so rails.X is in each rail.
var RetiredTenantSettings = []RetiredSetting{
	{"checks.strict", "true", "a null input of a leg, an unknown output of a hook and an exchange without a band stop the payment. " + retest},
	{"checks.strictHooks", "true", "an unknown name or a type error in the process of a hook raises an incident. " + retest},
	{"checks.knownPayers", "true", "a scheduled payment or a batch's row fails if its payer has no account at the acceptance. Remove the key"},
	{"checks.authorizedStarts", "true", "hub.transfer.start needs a grant, a checked refund or a payer's consent. " + grant},
	{"checks.recordedConsent", "true", "only a consent that the hub has recorded counts. " + grant},
	{"checks.ledgerRestarts", "true", "payments wait after a restart of the ledger's database until its books are verified. Remove the key"},
	{Key: "importedPayments"},
	{"partialRefunds", "true", "a payment can have several refunds, up to its amount. Remove the key"},
	{"reconciliation.compareSuspense", "true", "a reconciliation compares each suspense account with its open items. Remove the key"},
	{"mojaloop.ownCustomersFirst", "true", "a payee without an institution is first looked up among the own customers. Remove the key"},
	{"duplicateBatches", "hold", "a batch that repeats a recent row waits for an approver. Remove the key"},
	{"rails.verifyConfirmations", "true", "M-PESA verifies each confirmation that it can, and others need sources. Remove the key"},
	{"rails.holdReportsLikeRows", "true", "a report that resembles a credited row of a statement waits for an operator. Remove the key"},
}

const (
	retest = "Run payhub flow test on your flows and hooks, and remove the key"
	grant  = "Give a flow that pays without these an entry in grants, and remove the key"
)

// Check returns nil for the value that remains, and otherwise what has changed.
func (r RetiredSetting) Check(value any) error {
	text := fmt.Sprint(value)
	if isOn, err := strconv.ParseBool(text); err == nil { // A switch also accepted 1 and TRUE.
		text = strconv.FormatBool(isOn)
	}
	if value == nil || text == "" || text == r.Value || r.Value == "" {
		return nil
	}
	return fmt.Errorf("%s is gone, and %s", r.Key, r.Otherwise)
}
