// Package transient retries idempotent gRPC calls while the engine is unavailable or overloaded.
package transient

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/platform/retry"
)

// Is reports whether the call that has returned an error may succeed later. It may also have taken effect.
func Is(err error) bool {
	return slices.Contains([]codes.Code{codes.Unavailable, codes.ResourceExhausted, codes.Aborted, codes.DeadlineExceeded}, status.Code(err))
}

// Retry repeats an idempotent call while its error is transient, until the context ends.
func Retry(ctx context.Context, call func() error) error {
	return retry.While(ctx, retry.Backoff{Min: 50 * time.Millisecond, Max: time.Second}, Is, call)
}
