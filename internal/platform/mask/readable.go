package mask

// A flow can copy a name or an account into any variable, message or error, and a masker must give the same result for a record whenever
// it is exported. So it cannot follow values. Instead it denies by default: only the fields that are listed here stay readable.

// readable lists fields by their treatment.
var readable = map[treatment][]string{
	// The names of users, which may look like a pattern.
	keep: {"by", "assignee", "candidateUsers", "candidateUsersList", "createdBy", "decidedBy"},
	// A tenant's declarations of its job types, from which a reader derives the status.
	cleared: {"jobType", "jobStep", "doneIf", "rejectedIf", "receiptIn"},
	// What operators and auditors search by.
	identifier: {
		"transactionId", "transactionRequestId", "transferId", "quoteId", "batchId", "originalTransactionId", "businessKey", "amount",
		"timestamp", "resource", "checksum", "processInstanceKey", "elementInstanceKey", "jobKey", "key",
		// The figures of a signed day.
		"reconciliationId", "opening", "closing", "statementBalance", "difference",
	},
	// The hub's states and times, and the ids of institutions, models and payments.
	harmless: {
		"state", "status", "outcome", "transferState", "decision", "operation", "kind", "settle", "role", "hook",
		"currency", "payerCurrency", "amountType", "bearer", "partyIdType", "scenario", "initiator", "initiatorType", "latePolicy", "notified",
		"tenant", "tenantId", "payeeTenant", "payeeTenantId", "fspId", "payerFsp",
		"payeeFsp", "initiatorFspId", "destinationFspId", "source", "channel",
		"id", "actionId", "refundId", "refundOf", "incomingTransferId", "holdKey", "releaseKey", "incidentKey", "inboxKey", "place",
		"process", "bpmnProcessId", "elementId", "method", "api", "at", "until", "expiration", "originDate", "takenAt",
		// Payments with legs, in their variables and journals.
		"side", "leg", "finding", "rail", "payerRail", "payeeRail", "rounding", "traceparent",
		"returnOf", "parkedAt", "retryAt", "activeAt",
		"timeoutMillis", "acceptedAt", "changedAt", "sentAt", "since", "desk", "resolved", "receivedAt",
	},
	chosen: {"reference", "clientRefId", "correlationId", "clientCorrelationId", "requestId", "idempotencyKey"},
	code:   {"code", "schemeCode", "errorCode", "reasonCode", "purpose"},
	staff:  {"access", "action", "approval", "actionSuspension", "actionCancellation", "operator"},
	structure: {
		// The envelope of a record.
		"valueType", "intent", "recordType", "rejectionType", "brokerVersion", "authorized_tenants",
		// What the engine or a model supplies to its value.
		"name", "type", "worker", "errorType", "escalationCode", "messageName", "signalName", "bpmnElementType", "bpmnEventType",
		"jobKind", "jobListenerEventType", "changedAttributes", "updateSemantics", "tenantIds", "queueId", "exporterId",
		"targetElementId", "sourceElementId", "afterElementId", "throwElementId", "catchElementId", "startEventId", "catchEventId",
		"throwEventId", "compensableActivityId", "compensationHandlerId", "condition", "variableNames", "variableEvents", "fetchVariables",
		"resourceId", "resourceName", "resourceProp", "versionTag", "namespace", "formId", "candidateGroupsList", "dueDate", "followUpDate",
		"decisionId", "decisionName", "decisionType", "decisionRequirementsId", "decisionRequirementsName", "failedDecisionId",
		"decisionEvaluationInstanceKey", "inputId", "inputName", "ruleId", "outputId", "outputName",
		"bodyHash", "scheduledAt",
		// The events of payments and batches.
		"institution", "bankCode", "system", "grant", "providerReference", "providerCode", "party", "payment",
		"batch", "original", "startedBy", "started", "repeatOf", "repeats", "transfer", "retryOf", "duplicateOf",
		"createdAt", "completedAt", "executeAt", "expiresAt",
	},
}

// isOwnVariable reports whether the hub sets a variable, and no flow, worker or caller can. The list of readable fields holds only in
// these and in journals.
func isOwnVariable(name []byte) bool {
	switch string(name) {
	case "transactionId", "tenantId", "payeeTenantId", "payer", "payee", "amount", "refundOf", "repeatOf", "originalTransactionId",
		"paymentHooks", "prepared", "paymentOutcome", "startedPayment", "payhubJournal", "payhubReport", "payhubOrigin",
		"clientRefId", "clientCorrelationId", "batchId", "initiator", "initiatorType", "scenario", "traceparent",
		"access", "action", "approval", "actionSuspension", "actionCancellation", "actionResult", "operator",
		"message", "inbound", "decision":
		return true
	}
	return false
}

// staffFields stay readable in an object that records what a user did. The first three name the user.
var staffFields = map[string]treatment{
	"who": keep, "subject": keep, "owner": keep,
	"changes": keep, // of keys, roles and settings
	"via":     cleared, "what": cleared, "remote": cleared, "reason": cleared, "from": cleared, "to": cleared,
}
