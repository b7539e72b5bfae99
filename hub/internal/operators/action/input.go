package action

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/mask"
)

// Printable reports whether a string has no control characters and at most n bytes.
func Printable(text string, n int) bool {
	isControl := func(c rune) bool { return c < ' ' || c == 0x7f }
	return len(text) <= n && utf8.ValidString(text) && !strings.ContainsFunc(text, isControl)
}

// Short cuts a caller's string before an error quotes it.
func Short(text string) string {
	if len(text) > 64 {
		return strings.ToValidUTF8(text[:64], "") + "…"
	}
	return text
}

// CheckReason validates the reason that every action needs, and returns it trimmed.
func CheckReason(reason string) (string, error) {
	reason = strings.TrimSpace(reason)
	switch {
	case reason == "":
		return "", Incomplete("set reason; it is recorded with the action", "reason is missing").Coded("reason-invalid")
	case !Printable(reason, 512):
		return "", Invalid("reason must be printable text of at most 512 bytes").Coded("reason-invalid")
	}
	return reason, nil
}

// ParseKey reads a key of the engine. It may be a JSON string, because many JSON decoders lose digits of such a number.
func ParseKey(field string, n json.Number) (int64, error) {
	key, err := strconv.ParseInt(n.String(), 10, 64)
	if err != nil || key <= 0 {
		return 0, Invalid("%s must be an engine key (an integer)", field)
	}
	return key, nil
}

// CheckVariables validates the variables that an operator sets in a flow.
func CheckVariables(text json.RawMessage) error {
	var variables map[string]json.RawMessage
	if json.Unmarshal(text, &variables) != nil || len(variables) == 0 {
		return Invalid("variables must be a JSON object with at least one variable")
	}
	if mask.Masked(text) {
		return Unprocessable("send the real value, or omit the variable", "variables contains a masked value (masked-…)")
	}
	for name := range variables {
		if name == contract.VarTenant || name == contract.VarTransactionID {
			return Unprocessable("omit it", "variables may not set %s: it identifies the payment's owner", name)
		}
	}
	return nil
}

// CheckTenant rejects a request for a tenant that the caller may not act for; "" stands for none or several.
func CheckTenant(ctx context.Context, tenant string) error {
	if err := auth.CheckTenant(ctx, tenant); err != nil {
		return Forbidden("act on what belongs to one of your tenants", "%v", err)
	}
	return nil
}
