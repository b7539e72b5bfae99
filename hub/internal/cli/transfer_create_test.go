package cli

import (
	"strings"
	"testing"
)

func TestPaymentCreateSendsOneRequest(t *testing.T) {
	for response, want := range map[string]string{
		`201 {"id":"p"}`: "payment p accepted (idempotency key k)",
		"409 {}":         "(HTTP 409)",
		"503 {}":         "(HTTP 503)",
	} {
		const order = "payment create --id k --payer 1 --payee 2 --amount 1 --currency USD"
		_, output, requests := scriptedHub(t, map[string]string{"/v1/payments": response}, order)
		if !strings.HasPrefix(requests, "POST /v1/payments k ") || strings.Count(requests, "POST") != 1 || !strings.Contains(output, want) {
			t.Errorf("after %s it printed %q, want %q. Its requests:\n%s", response, output, want, requests)
		}
	}
}
