package elasticsearch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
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
		outcomes, err := s.bulk(ctx, items, nil)
		if err != nil {
			return s.split(ctx, items, err)
		}
		var later, never []audit.Item
		var reason *cause
		var reasons []*cause
		for i := range outcomes {
			switch o := &outcomes[i]; {
			case o.Index.Status/100 == 2:
			case o.refusedForGood():
				never, reasons = append(never, items[i]), append(reasons, o.Index.Error)
				s.report(&items[i], o.Index.Error)
			default:
				later, reason = append(later, items[i]), o.Index.Error
			}
		}
		if err := s.keepRefused(ctx, never, reasons); err != nil {
			return err
		}
		if len(later) == 0 {
			return nil
		}
		if try == tries {
			return fmt.Errorf("%d of %d documents are not taken now: %s", len(later), len(items), reason)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
		items, wait = later, 2*wait
	}
}

// split halves a request that the server, or a proxy before it, finds too large. Any other error stays.
func (s *sink) split(ctx context.Context, items []audit.Item, err error) error {
	var no *refusal
	if !errors.As(err, &no) || no.status != http.StatusRequestEntityTooLarge {
		return err
	}
	if len(items) == 1 {
		return fmt.Errorf("record %d with %d bytes is larger than the server takes: raise http.max_content_length there, or the limit of the proxy before it: %w",
			items[0].Position, len(items[0].JSON), err)
	}
	if err := s.write(ctx, items[:len(items)/2]); err != nil {
		return err
	}
	return s.write(ctx, items[len(items)/2:])
}

// refusedDocument holds what the server does not take as it is: as a text, which it does not look into.
type refusedDocument struct {
	Partition int32  `json:"partitionId"`
	Position  int64  `json:"position"`
	Timestamp int64  `json:"timestamp"`
	ValueType string `json:"valueType"`
	Sequence  int64  `json:"sequence"`
	Reason    string `json:"reason"`
	Document  string `json:"document"`
}

// keepRefused writes documents where nothing of them is looked at.
func (s *sink) keepRefused(ctx context.Context, items []audit.Item, reasons []*cause) error {
	if len(items) == 0 {
		return nil
	}
	outcomes, err := s.bulk(ctx, items, reasons)
	if err != nil {
		return err
	}
	for i := range outcomes {
		if o := &outcomes[i]; o.Index.Status/100 != 2 {
			return fmt.Errorf("the document of record %d is refused, also by the index for refused documents, %s: %s",
				items[i].Position, s.names.alias(refused), o.Index.Error)
		}
	}
	return nil
}

// report says loudly that a document is not where it is looked for.
func (s *sink) report(item *audit.Item, why *cause) {
	if s.log == nil {
		return
	}
	s.log.Error("the server refuses a document for good; it is kept beside the others", "record", item.Position,
		"index", s.names.index(kind(item.ValueType), item.Timestamp), "kept", s.names.alias(refused), "error", slog.StringValue(why.String()))
}

// bulk sends one request and gives what became of each document. Documents with a reason go where refused ones are.
func (s *sink) bulk(ctx context.Context, items []audit.Item, reasons []*cause) ([]outcome, error) {
	body := s.body[:0]
	for i := range items {
		item := &items[i]
		name := kind(item.ValueType)
		if reasons != nil {
			name = refused
		}
		partition := strconv.Itoa(int(item.Stream.Partition))
		body = append(body, `{"index":{"_index":"`...)
		body = append(body, s.names.index(name, item.Timestamp)...)
		body = append(append(body, `","_id":"`...), partition...)
		body = strconv.AppendInt(append(body, '-'), item.Position, 10)
		body = append(append(append(body, `","routing":"`...), partition...), "\"}}\n"...)
		if reasons == nil {
			body = append(appendDocument(body, item), '\n')
			continue
		}
		text, err := json.Marshal(refusedDocument{
			item.Stream.Partition, item.Position, item.Timestamp, item.ValueType.String(), item.Link.Sequence, reasons[i].String(), string(item.AppendDocument(nil)),
		})
		if err != nil {
			return nil, err
		}
		body = append(append(body, text...), '\n')
	}
	s.body = body
	var answer struct {
		Items []outcome `json:"items"`
	}
	if err := s.client.call(ctx, http.MethodPost, "/_bulk", body, &answer); err != nil {
		return nil, err
	}
	if len(answer.Items) != len(items) {
		return nil, fmt.Errorf("the server answers for %d documents, and %d were sent", len(answer.Items), len(items))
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
