package mask

// A flow can copy a name or an account into any variable, and a masker must give the same result for a record whenever it is exported.
// So it cannot follow values. Instead it can deny by default: in variables, only the fields that are listed here stay readable.

// The keywords of Options.Fields.
const (
	unlistedKeyword = "unlisted"
	clearPrefix     = "clear:"
)

// harmlessFields are the hub's own fields that hold states, codes, times and the ids of institutions, models and payments.
var harmlessFields = []string{
	"state", "status", "outcome", "transferState", "code", "schemeCode", "errorCode",
	"decision", "operation", "kind", "settle", "role", "hook",
	"currency", "payerCurrency", "amountType", "bearer", "partyIdType", "scenario", "initiator", "initiatorType", "latePolicy", "notified",
	"tenant", "tenantId", "payeeTenant", "payeeTenantId", "fspId", "payerFsp",
	"payeeFsp", "initiatorFspId", "destinationFspId", "source", "channel",
	"id", "actionId", "refundId", "refundOf", "incomingTransferId", "holdKey", "releaseKey", "incidentKey", "inboxKey",
	"process", "bpmnProcessId", "elementId", "method", "api", "at", "until", "expiration", "originDate", "takenAt",
	// Payments with legs, in their variables and journals.
	"side", "leg", "finding", "rail", "payerRail", "payeeRail", "rounding", "traceparent",
	"returnOf", "parkedAt", "retryAt", "activeAt",
	"timeoutMillis", "acceptedAt", "changedAt", "sentAt", "since",
}

// staffRecords are the objects in which the hub records what a user did. staffFields are their fields that stay readable: the first
// three name the user, whose name may look like an e-mail address or a phone number.
var (
	staffRecords = []string{"access", "action", "approval", "actionSuspension", "actionCancellation", "operator"}
	staffFields  = map[string]treatment{
		"who": keep, "subject": keep, "owner": keep,
		"changes": keep, // of keys, roles and settings
		"via":     harmless, "what": harmless, "remote": harmless, "reason": harmless, "from": harmless, "to": harmless,
	}
)

// holdsVariables reports whether the member of an object that is about to be read has variables of a flow. named says that the
// object has a name, as a variable has. A list of variables is a list of such objects.
func (p *pass) holdsVariables(member []byte, named bool) bool {
	switch string(member) {
	case "value":
		return named
	case "variables":
		return p.at < len(p.in) && p.in[p.at] != '['
	case "decisionOutput", "outputValue":
		return true
	}
	return false
}

// hidesNumber reports whether a JSON number is hidden. In an unlisted variable, one that is long enough for an account is.
func (p *pass) hidesNumber(word []byte, t treatment) bool {
	const shortestAccount = 7
	if t != patterns || !p.inVariables {
		return t == hide
	}
	digits := 0
	for digits < len(word) && isDigit(word[digits]) {
		digits++
	}
	return digits >= shortestAccount && !isKey(word[:digits])
}
