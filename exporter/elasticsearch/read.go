package elasticsearch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
)

// Pages of documents are read by ranges of the sequence, so that none is passed over whatever others have the same
// number. A range has so many numbers, and a server gives so many documents at once.
const (
	pageNumbers = 2000
	maxHits     = 10_000
)

// poll is how often an index is asked for what is new.
const poll = 500 * time.Millisecond

// Sources reads the documents of an exporter back, one source for each partition. The chain's beginning may have been
// deleted by retention.
func (s Settings) Sources(ctx context.Context, reading verify.Reading) ([]verify.Source, error) {
	s.applyDefaults()
	if err := s.check(); err != nil {
		return nil, err
	}
	c, err := newClient(&s)
	if err != nil {
		return nil, err
	}
	// What was written just now is not found before this. Who may only read waits for the server to do it by itself.
	var no *refusal
	if err := c.call(ctx, http.MethodPost, "/"+s.Prefix+"_*/_refresh", nil, nil); err != nil && !errors.As(err, &no) {
		return nil, err
	}
	var found struct {
		Aggregations struct {
			Partitions struct {
				Buckets []struct {
					Key  int64                   `json:"key"`
					Low  struct{ Value float64 } `json:"low"`
					High struct{ Value float64 } `json:"high"`
				} `json:"buckets"`
			} `json:"partitions"`
		} `json:"aggregations"`
	}
	query := object{"size": 0, "aggs": object{"partitions": object{
		"terms": object{"field": "partitionId", "size": 10_000},
		"aggs":  object{"low": object{"min": object{"field": "sequence"}}, "high": object{"max": object{"field": "sequence"}}},
	}}}
	if err := search(ctx, c, s.Prefix, query, &found); err != nil {
		return nil, err
	}
	var sources []verify.Source
	for _, bucket := range found.Aggregations.Partitions.Buckets {
		first := int64(bucket.Low.Value)
		if reading.Last > 0 {
			first = max(first, int64(bucket.High.Value)-reading.Last+1)
		}
		sources = append(sources, &source{client: c.clone(), prefix: s.Prefix, partition: bucket.Key, next: first, numbers: pageNumbers, follow: reading.Follow})
	}
	return sources, nil
}

// source reads the documents of one partition in the order of the sequence.
type source struct {
	client    *client
	prefix    string
	partition int64
	next      int64 // first number of the next page
	numbers   int64 // how many a page has
	page      []hit
	item      verify.Item
	follow    bool
}

// Next implements verify.Source.
func (s *source) Next(ctx context.Context) (*verify.Item, error) {
	for len(s.page) == 0 {
		if err := s.read(ctx); err != nil {
			return nil, err
		}
	}
	found := s.page[0]
	s.page = s.page[1:]
	s.item = verify.Item{Cut: true}
	text, omitted, err := found.document(s.prefix)
	if err == nil {
		s.item.Omitted = omitted
		s.item.JSON, s.item.Link, s.item.Seal, err = audit.ReadDocument(text)
	}
	if err == nil {
		err = s.item.Describe()
	}
	if err != nil {
		s.item = verify.Item{Broken: fmt.Sprintf("document %s in %s: %v", found.ID, found.Index, err)}
	}
	return &s.item, nil
}

// hit is a document that was found.
type hit struct {
	Index  string          `json:"_index"`
	ID     string          `json:"_id"`
	Source json.RawMessage `json:"_source"`
	Sort   []int64         `json:"sort"` // its sequence
}

// document is what the exporter wrote, also where the server did not take it as it is.
func (h *hit) document(prefix string) ([]byte, *audit.Omitted, error) {
	if strings.HasPrefix(h.Index, prefix+"_"+kind(audit.PaymentEvent)+"_") && bytes.HasPrefix(h.Source, []byte(partitionField)) {
		_, event, _ := bytes.Cut(h.Source, []byte{','})
		return append([]byte{'{'}, event...), nil, nil
	}
	if !strings.HasPrefix(h.Index, prefix+"_"+refused+"_") {
		return h.Source, nil, nil
	}
	var kept refusedDocument
	err := json.Unmarshal(h.Source, &kept)
	return []byte(kept.Document), kept.Omitted, err
}

// read gets the next page; after an empty one it goes on with the next number that there is.
func (s *source) read(ctx context.Context) error {
	page, err := s.find(ctx, s.next+s.numbers, maxHits)
	switch {
	case s.numbers > 1 && (errors.Is(err, errTooLong) || len(page) == maxHits):
		s.numbers /= 2
		return nil
	case err != nil:
		return err
	case len(page) > 0:
		s.page, s.next, s.numbers = page, page[len(page)-1].Sort[0]+1, min(2*s.numbers, pageNumbers)
		return nil
	}
	if page, err = s.find(ctx, math.MaxInt64, 1); err != nil {
		return err
	}
	if len(page) > 0 {
		s.next = page[0].Sort[0]
		return nil
	}
	if !s.follow {
		return io.EOF
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(poll):
		return nil
	}
}

// find gets documents from the next number on, by sequence.
func (s *source) find(ctx context.Context, until int64, size int) ([]hit, error) {
	var found struct {
		Hits struct {
			Hits []hit `json:"hits"`
		} `json:"hits"`
	}
	err := search(ctx, s.client, s.prefix, object{
		"size": size, "sort": []any{object{"sequence": "asc"}}, "track_total_hits": false,
		"query": object{"bool": object{"filter": []any{
			object{"term": object{"partitionId": s.partition}},
			object{"range": object{"sequence": object{"gte": s.next, "lt": until}}},
		}}},
	}, &found)
	return found.Hits.Hits, err
}

// search asks all indexes of a prefix.
func search(ctx context.Context, c *client, prefix string, query object, answer any) error {
	text, err := json.Marshal(query)
	if err != nil {
		return err
	}
	return c.call(ctx, http.MethodPost, "/"+prefix+"_*/_search", text, answer)
}
