package amscall

import (
	"crypto/tls"
	"errors"
	"net"
	"syscall"
)

// sqlError is a database server's response.
type sqlError interface {
	error
	SQLState() string
}

// WithCauseOf adds to a reason of ours the part of an error that has no address and no personal data, because callers read it too.
func WithCauseOf(err error, reason string) string {
	if response, ok := errors.AsType[sqlError](err); ok {
		return reason + " (SQLSTATE " + response.SQLState() + ")"
	}
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return reason + " (its host name does not resolve)"
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return reason + " (its certificate is invalid)"
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return reason + " (" + errno.Error() + ")"
	}
	if failure, ok := errors.AsType[net.Error](err); ok && failure.Timeout() {
		return reason + " (timeout)"
	}
	return WithCodeOf(err.Error(), reason)
}
