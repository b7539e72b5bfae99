package payment

import "strings"

// QualifiedAccount returns the hub's id of an account. That of a further account system begins with the system's id, as in
// roster:1042, so an id names one account in its tenant. system is empty for the default one.
func QualifiedAccount(system, local string) string {
	if system == "" {
		return local
	}
	return system + ":" + local
}

// LocalAccount returns an account system's own id of an account, and reports whether the account is that system's.
func LocalAccount(system, account string) (local string, isThere bool) {
	return strings.CutPrefix(account, QualifiedAccount(system, ""))
}

// MayResend reports whether an operator can have an operation sent once more.
func MayResend(o *Operation) bool { return o.Resendable && o.Overdue && o.State == Open }

// resend takes an operator's word that a place which cannot be queried has not executed an operation.
func resend(o *Operation, now int64) {
	if !MayResend(o) {
		return
	}
	o.State, o.Since, o.Deliveries = Unsent, now, nil
	o.Overdue, o.Decision, o.Parking = false, nil, Parking{}
	o.Reason, o.Resendable = "", false
}
