package ams

import "context"

// AttributeReader is a [System] whose accounts have attributes, such as a KYC tier. Only the limits and hooks of the account's own tenant
// read them. Callers and schemes see [PartyDetails] instead.
type AttributeReader interface {
	AccountAttributes(ctx context.Context, account Account) Outcome[map[string]string]
}

// AttributesOf is AccountAttributes for a wrapper of any system. One without attributes has none for each account.
func AttributesOf(ctx context.Context, system any, account Account) Outcome[map[string]string] {
	if reader, hasAttributes := system.(AttributeReader); hasAttributes {
		return reader.AccountAttributes(ctx, account)
	}
	return Done[map[string]string](nil)
}
