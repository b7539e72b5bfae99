package mask

// Fields such as name and description are harmless in most records, and personal in a payment. So the hub declares the objects that
// describe a payment or its parties, and the personal fields within them.

// isPaymentObject reports whether a member or a variable describes a payment or its parties.
func isPaymentObject(name []byte) bool {
	switch string(name) {
	case "payer", "payee", "party", "from", "to", "legs", "instruction", "paymentInstruction", "payerLookup", "payeeLookup", "callerLabels",
		"payerAtAcceptance", "payeeAtAcceptance":
		return true
	}
	return false
}

// ofPaymentField treats a personal field of such an object as the configuration treats its counterpart in [Fields].
func (m *Masker) ofPaymentField(name []byte) treatment {
	switch string(name) {
	case "name":
		return m.of([]byte("holder"))
	case "description":
		return m.of([]byte("note"))
	case "attributes", "metadata":
		return m.of([]byte("extensionList"))
	}
	return unlisted
}
