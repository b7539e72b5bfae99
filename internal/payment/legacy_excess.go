package payment

import "strings"

// LegacyExcessReason rewrites an [ExcessReason] for data formats before 7, whose nodes recognize only this whole text.
func LegacyExcessReason(reason string) string {
	_, payments, _ := strings.Cut(reason, refundsPayment)
	return BlockedByExcess + ". With the payment's other refunds, the payer has got back more than was paid. " +
		"Recover or write off the excess, then decide retry to debit the account that refunds" + refundsPayment + payments
}
