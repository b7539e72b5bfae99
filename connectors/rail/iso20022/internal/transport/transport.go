// Package transport carries files to and from a bank, over SFTP or HTTPS. Its errors name no secret and no address.
package transport

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/payhub/payhub/connectors/rail"
)

// Transport is safe for concurrent use.
type Transport interface {
	// Upload returns Pending if the bank has the file, NotSent if it cannot have it, and otherwise Unknown.
	// response is what the bank has returned at once, if anything.
	Upload(ctx context.Context, file rail.File) (result rail.Result, response []byte)
	// List returns the names of the bank's complete files, oldest first.
	List(ctx context.Context) ([]string, error)
	Fetch(ctx context.Context, name string) (rail.File, error)
	io.Closer
}

// callTimeout bounds the transfer of one file, whatever the caller's deadline.
const callTimeout = 5 * time.Minute

var errTooLarge = fmt.Errorf("the file has more than %d MiB", rail.MaxFileSize>>20)

func readFile(r io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(r, rail.MaxFileSize+1))
	if len(content) > rail.MaxFileSize {
		return nil, errTooLarge
	}
	return content, err
}
