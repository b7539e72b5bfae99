package amscall_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/payhub/payhub/internal/payment/amscall"
)

func TestACauseHasNoAddressAndNoPersonalData(t *testing.T) {
	for want, cause := range map[string]error{
		"failed (SQLSTATE 55P03)":                 &pgconn.PgError{Code: "55P03", Message: "account 17 is locked"},
		"failed (its host name does not resolve)": &net.DNSError{Name: "core.example"},
		"failed (connection refused)":             &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED},
		"failed (timeout)":                        context.DeadlineExceeded,
		"failed":                                  errors.New("the balance of account 17 is 12.00"),
	} {
		if got := amscall.WithCauseOf(fmt.Errorf("call: %w", cause), "failed"); got != want {
			t.Errorf("%v gives %q, want %q", cause, got, want)
		}
	}
}
