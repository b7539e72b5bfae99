package client

import (
	"context"
	"encoding/json"
	"iter"
	"net/url"
)

// cursor is what leads from a page to the next. Only a feed has HasMore, and then always a Next.
type cursor struct {
	Next    string `json:"next"`
	HasMore *bool  `json:"hasMore"`
}

// pages reads each page only when it is needed, and ends after an error.
func pages[T any](ctx context.Context, c *Client, first request) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for r := first; ; {
			var page T
			var at cursor
			err := c.do(ctx, r, func(body []byte) error {
				page, at = *new(T), cursor{}
				if err := json.Unmarshal(body, &page); err != nil {
					return err
				}
				return json.Unmarshal(body, &at)
			})
			if !yield(page, err) || err != nil || at.Next == "" || at.HasMore != nil && !*at.HasMore {
				return
			}
			r.query = merge([]url.Values{first.query, {"after": {at.Next}}})
		}
	}
}

func items[T any](ctx context.Context, c *Client, first request) iter.Seq2[T, error] {
	type list struct {
		Items []T `json:"items"`
	}
	return func(yield func(T, error) bool) {
		for page, err := range pages[list](ctx, c, first) {
			if err != nil {
				yield(*new(T), err)
				return
			}
			for _, item := range page.Items {
				if !yield(item, nil) {
					return
				}
			}
		}
	}
}
