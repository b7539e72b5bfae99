package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/payhub/payhub/adapters/ams"
)

// history reads the transactions in an answer and gives those to keep. Fineract sends all that an account ever had at once, so they
// are decoded one by one as they arrive.
func history[T any](ctx context.Context, c *core, path string, keep func(T) bool) ams.Outcome[[]T] {
	var kept []T
	read := c.read(ctx, path, func(body io.Reader) error {
		return eachOf(json.NewDecoder(body), "transactions", func(t T) {
			if keep(t) {
				kept = append(kept, t)
			}
		})
	})
	return then(read, func([]byte) ams.Outcome[[]T] { return ams.Done(kept) })
}

// eachOf decodes the elements of the list that an object has under a name, if any. It fails unless the object comes to its end.
func eachOf[T any](d *json.Decoder, name string, visit func(T)) error {
	return within(d, '{', func() error {
		key, err := d.Token()
		if err != nil {
			return err
		}
		if key != name {
			return d.Decode(new(json.RawMessage))
		}
		return within(d, '[', func() error {
			var element T
			if err := d.Decode(&element); err != nil {
				return err
			}
			visit(element)
			return nil
		})
	})
}

// within has each member of an object or list read; null has none.
func within(d *json.Decoder, opening json.Delim, member func() error) error {
	token, err := d.Token()
	if err != nil || token == nil {
		return err
	}
	if token != opening {
		return fmt.Errorf("expected %s at byte %d", opening, d.InputOffset())
	}
	for d.More() {
		if err := member(); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}
