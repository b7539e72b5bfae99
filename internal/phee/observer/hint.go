package observer

import "context"

type hintKey struct{}

// WithTenantHint names the tenant whose payment a call to an account system is probably for. It saves lookups and decides nothing.
func WithTenantHint(ctx context.Context, tenant string) context.Context {
	return context.WithValue(ctx, hintKey{}, tenant)
}

// TenantHint is what WithTenantHint has set; empty without.
func TenantHint(ctx context.Context) string {
	tenant, _ := ctx.Value(hintKey{}).(string)
	return tenant
}
