package elasticsearch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// A server that is busy gets the documents that it has put off again, this often and after waits that grow from this
// one. After that the whole delivery is tried again, by whom it came from.
const (
	tries     = 6
	firstWait = 50 * time.Millisecond
)

// outcome is what became of one document.
type outcome struct {
	Index struct {
		Status int    `json:"status"`
		Error  *cause `json:"error"`
	} `json:"index"`
}

// refusedForGood reports whether the document itself is at fault. Any other error, such as the cluster's shard limit,
// is a state of the server: the stream waits and shows the failure.
func (o *outcome) refusedForGood() bool {
	if o.Index.Status != http.StatusBadRequest || o.Index.Error == nil {
		return false
	}
	switch o.Index.Error.Type {
	case "mapper_parsing_exception", "document_parsing_exception", "strict_dynamic_mapping_exception", "mapper_exception":
		return true
	case "illegal_argument_exception": // a value that cannot be indexed; on some versions also an index that cannot be created
		return !strings.HasPrefix(o.Index.Error.Reason, "Validation Failed")
	}
	return false
}

// write writes documents until each has its place: the index of its kind or, if the server refuses it there, the one
// for refused documents.
func (s *sink) write(ctx context.Context, items []audit.Item) error {
	wait := firstWait
	for try := 1; ; try++ {
		outcomes, err := s.index(ctx, items)
		if err != nil {
			return s.split(ctx, items, err)
		}
		var later []audit.Item
		var reason *cause
		for i := range outcomes {
			switch o := &outcomes[i]; {
			case o.Index.Status/100 == 2:
			case o.refusedForGood():
				if err := s.keepRefused(ctx, &items[i], o.Index.Error.String(), nil); err != nil {
					return err
				}
			default:
				later, reason = append(later, items[i]), o.Index.Error
			}
		}
		if len(later) == 0 {
			return nil
		}
		if try == tries {
			return fmt.Errorf("%d of %d documents were not accepted: %s", len(later), len(items), reason)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
		items, wait = later, 2*wait
	}
}

// tooLarge reports whether the server, or a proxy before it, rejected a request for its size.
func tooLarge(err error) bool {
	var no *refusal
	return errors.As(err, &no) && no.status == http.StatusRequestEntityTooLarge
}

// split halves a request that is too large. Any other error stays.
func (s *sink) split(ctx context.Context, items []audit.Item, err error) error {
	if !tooLarge(err) {
		return err
	}
	if len(items) == 1 {
		return s.keepShortened(ctx, &items[0])
	}
	if err := s.write(ctx, items[:len(items)/2]); err != nil {
		return err
	}
	return s.write(ctx, items[len(items)/2:])
}

// refusedDocument holds what the server does not take as it is: as a text, which it does not look into.
type refusedDocument struct {
	Partition int32          `json:"partitionId"`
	Position  int64          `json:"position"`
	Timestamp int64          `json:"timestamp"`
	ValueType string         `json:"valueType"`
	Sequence  int64          `json:"sequence"`
	Reason    string         `json:"reason"`
	Document  string         `json:"document"`
	Omitted   *audit.Omitted `json:"omitted,omitempty"`
}

// keepRefused writes a document where nothing of it is looked at.
func (s *sink) keepRefused(ctx context.Context, item *audit.Item, reason string, omitted *audit.Omitted) error {
	text, err := json.Marshal(refusedDocument{
		item.Stream.Partition, item.Position, item.Timestamp, item.ValueType.String(), item.Link.Sequence, reason, string(item.AppendDocument(nil)), omitted,
	})
	if err != nil {
		return err
	}
	outcomes, err := s.bulk(ctx, append(append(s.appendAction(nil, refused, item), text...), '\n'), 1)
	switch {
	case tooLarge(err) && omitted == nil:
		return s.keepShortened(ctx, item)
	case err != nil:
		return fmt.Errorf("record %d (%s): %w", item.Position, reason, err)
	case outcomes[0].Index.Status/100 != 2:
		return fmt.Errorf("record %d was also rejected by the dead-letter index %s: %s",
			item.Position, s.names.alias(refused), outcomes[0].Index.Error)
	}
	s.log.Error("a document cannot be indexed; it is in the dead-letter index", "record", item.Position,
		"index", s.names.index(kind(item.ValueType), item.Timestamp), "kept", s.names.alias(refused), "error", reason)
	return nil
}

// keepShortened stores a record that fits no request without its large fields, so that it does not block the stream.
func (s *sink) keepShortened(ctx context.Context, item *audit.Item) error {
	left, omitted, err := item.Shorten()
	if err != nil {
		return err
	}
	shortened := *item
	shortened.JSON = left
	reason := fmt.Sprintf("its %d bytes exceed http.max_content_length of the server, or the limit of a proxy; the fields %v are omitted", omitted.Bytes, omitted.Fields)
	return s.keepRefused(ctx, &shortened, reason, omitted)
}

// appendAction appends the line of a bulk request that precedes a document.
func (s *sink) appendAction(body []byte, kind string, item *audit.Item) []byte {
	partition := strconv.Itoa(int(item.Stream.Partition))
	body = append(body, `{"index":{"_index":"`...)
	body = append(body, s.names.index(kind, item.Timestamp)...)
	body = append(append(body, `","_id":"`...), partition...)
	body = strconv.AppendInt(append(body, '-'), item.Position, 10)
	if item.Implied {
		body = append(body, "-implied"...)
	}
	return append(append(append(body, `","routing":"`...), partition...), "\"}}\n"...)
}

// index sends each item to the index of its kind, in one request.
func (s *sink) index(ctx context.Context, items []audit.Item) ([]outcome, error) {
	s.body = s.body[:0]
	for i := range items {
		s.body = append(appendDocument(s.appendAction(s.body, kind(items[i].ValueType), &items[i]), &items[i]), '\n')
	}
	return s.bulk(ctx, s.body, len(items))
}

// bulk sends a request with a number of documents and returns what became of each.
func (s *sink) bulk(ctx context.Context, body []byte, documents int) ([]outcome, error) {
	var answer struct {
		Items []outcome `json:"items"`
	}
	if err := s.client.call(ctx, http.MethodPost, "/_bulk", body, &answer); err != nil {
		return nil, err
	}
	if len(answer.Items) != documents {
		return nil, fmt.Errorf("the response covers %d documents, but %d were sent", len(answer.Items), documents)
	}
	return answer.Items, nil
}

// partitionField comes first in the document of a payment event. Streams are searched by it, and CloudEvents has lower-case names only.
const partitionField = `{"partitionId":`

func appendDocument(dst []byte, item *audit.Item) []byte {
	if item.ValueType != audit.PaymentEvent {
		return item.AppendDocument(dst)
	}
	dst = strconv.AppendInt(append(dst, partitionField...), int64(item.Stream.Partition), 10)
	at := len(dst)
	dst = item.AppendDocument(dst)
	dst[at] = ','
	return dst
}
