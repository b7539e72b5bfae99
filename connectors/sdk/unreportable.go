package sdk

import (
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// unreportable reports whether an outcome failed for its content, such as its size or invalid UTF-8, so that every repeat would fail too.
func unreportable(err error) bool {
	s := status.Convert(err)
	switch s.Code() {
	case codes.InvalidArgument, codes.Internal:
		return true
	case codes.ResourceExhausted: // gRPC has one code for backpressure and for a message that is too large
		return strings.Contains(s.Message(), "larger than max") || strings.Contains(s.Message(), "exceeds maximum size")
	}
	return false
}

// failureToReport replaces an outcome that the engine does not accept. It uses up a retry. Otherwise the job would be delivered again
// after every lease, and its request repeated for ever without an incident.
func (e *execution) failureToReport(v verdict, err error) verdict {
	cause := []rune(status.Convert(err).Message())
	message := "the job's outcome (" + v.outcome() + ") could not be reported: " + string(cause[:min(len(cause), maxErrorText)])
	if v.kind == kindFatal {
		return verdict{kind: kindFatal, message: message}
	}
	mark := attempt{log: e.log}.readOwn([]byte(orEmpty(e.job.Variables))).Marker
	mark.Failures++
	mark.Cleared = max(mark.Cleared, v.marker.Cleared)
	// Any other outcome may have had its effect, so the next delivery must ask the resolver first.
	mark.Unresolved = e.handler.resolves && (v.kind != kindNotSent || v.marker.Unresolved)
	return verdict{kind: kindNotSent, message: message, marker: mark, after: e.handler.settings.backoff.After(mark.Failures)}
}
