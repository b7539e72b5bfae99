package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/payhub/payhub/exporter/audit"
)

// sink writes the items of one partition.
type sink struct {
	settings   Settings
	client     *client
	names      names
	log        *slog.Logger
	opensearch bool
	body       []byte // the last request's, whose memory is used again
}

// Open finds out what the server is, and puts templates and the retention policy. Documents have the same id each
// time, so it does not matter what is there already.
func (s *sink) Open(ctx context.Context, stream audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	s.log = cmp.Or(stream.Log, slog.New(slog.DiscardHandler))
	var about struct {
		Version struct {
			Distribution string `json:"distribution"`
			Number       string `json:"number"`
		} `json:"version"`
	}
	if err := s.client.call(ctx, http.MethodGet, "/", nil, &about); err != nil {
		return acknowledged, err
	}
	if about.Version.Number == "" {
		return acknowledged, fmt.Errorf("the server at %s is neither Elasticsearch nor OpenSearch: check the exporter's url", s.client.urls[s.client.next])
	}
	s.opensearch = about.Version.Distribution == "opensearch"
	if s.settings.Retention > 0 {
		if err := s.putPolicy(ctx); err != nil {
			return acknowledged, err
		}
	}
	if s.settings.Templates == nil || *s.settings.Templates {
		if err := s.putTemplates(ctx); err != nil {
			return acknowledged, err
		}
	}
	return acknowledged, nil
}

// Deliver writes the items in requests of a bounded size.
func (s *sink) Deliver(ctx context.Context, items []audit.Item) error {
	for len(items) > 0 {
		count, size := 0, 0
		for count < len(items) && count < s.settings.BulkItems && (count == 0 || size+len(items[count].JSON) <= s.settings.BulkBytes) {
			size += len(items[count].JSON)
			count++
		}
		if err := s.write(ctx, items[:count]); err != nil {
			return err
		}
		items = items[count:]
	}
	return nil
}

// Close ends the connections that nobody uses.
func (s *sink) Close() error {
	s.client.http.CloseIdleConnections()
	return nil
}
