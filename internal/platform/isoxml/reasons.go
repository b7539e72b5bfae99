package isoxml

import "slices"

// IsDuplicateReason reports whether a reason code means that the bank has an earlier copy of a payment, which it may pay.
func IsDuplicateReason(code string) bool {
	return slices.Contains([]string{"DUPL", "AM05", "DU01", "DU02", "DU03", "DU04", "DU05", "RF01"}, code)
}
