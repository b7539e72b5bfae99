package dev

import (
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// BatchID returns the id of the first batch that a tenant uploads under a key.
func BatchID(tenant, key string) string { return derivedID(tenant, "batch", key) }

// RowPaymentID returns the id of the payment of a batch's row.
func RowPaymentID(tenant, batchID string, row int) string {
	return derivedID(tenant, "batch.row", batchID, strconv.Itoa(row))
}

// derivedID repeats the hub's derivation, which stored payments depend on and which therefore never changes.
func derivedID(parts ...string) string {
	return uuid.NewSHA1(uuid.Nil, []byte(strings.Join(parts, "\x00")+"\x00")).String()
}
