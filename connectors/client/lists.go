package client

import (
	"context"
	"iter"
	"maps"
	"net/http"
	"net/url"
)

// Payments iterates over the payments that match some query parameters, newest first. It ends after an error.
func (c *Client) Payments(ctx context.Context, query url.Values) iter.Seq2[Payment, error] {
	return list[Payment](ctx, c, "/v1/payments", query)
}

// Statement iterates over the entries of an account that the key lists, newest first. It ends after an error.
func (c *Client) Statement(ctx context.Context, partyType, id string, query url.Values) iter.Seq2[StatementEntry, error] {
	return list[StatementEntry](ctx, c, accountPath(partyType, id)+"/statement", query)
}

// Events iterates over the pages of the event feed up to its present end. Store each page's Next together with the effects of its
// items, and pass it as the query parameter after the next time.
func (c *Client) Events(ctx context.Context, query url.Values) iter.Seq2[EventList, error] {
	return func(yield func(EventList, error) bool) {
		for after := ""; ; {
			page, err := call[EventList](ctx, c, http.MethodGet, pagePath("/v1/events", query, after), "", nil)
			if !yield(page, err) || err != nil || !page.HasMore {
				return
			}
			after = page.Next
		}
	}
}

type page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next"`
}

func list[T any](ctx context.Context, c *Client, path string, query url.Values) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for after, more := "", true; more; more = after != "" {
			found, err := call[page[T]](ctx, c, http.MethodGet, pagePath(path, query, after), "", nil)
			if err != nil {
				yield(*new(T), err)
				return
			}
			for _, item := range found.Items {
				if !yield(item, nil) {
					return
				}
			}
			after = found.Next
		}
	}
}

// pagePath returns the address of the page after a cursor, which is empty for the first page.
func pagePath(path string, query url.Values, after string) string {
	all := url.Values{}
	maps.Copy(all, query)
	if after != "" {
		all.Set("after", after)
	}
	return path + "?" + all.Encode()
}
