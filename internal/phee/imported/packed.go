package imported

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/transient"
)

// The first release with data format 9 packed up to 500 rows into the variables of one instance. A payment's id and its request id led to
// a head, which named the part and the state of the row that counted. This file turns those rows into payments, and leaves them to expire.
const (
	apiRows = "import.rows"
	apiID   = "import.id"
	// apiUnpacked has the parts whose rows are all payments.
	apiUnpacked = "import.unpacked"
)

// ErrPacked means that a key is that of an imported row, which is not a payment yet.
var ErrPacked = status.Error(codes.Unavailable, "the key is that of an imported payment, which the upgrade has not migrated yet")

type head struct {
	Link  string         `json:"importedPart"`
	State contract.State `json:"importedState"`
}

func isHead(view sdk.InstanceView) bool {
	var h head
	return len(view.Journal) == 0 && json.Unmarshal(view.Variables, &h) == nil && h.Link != ""
}

// PackedParts returns, by tenant, the links of the parts that the engine still has.
func PackedParts(ctx context.Context, engine *sdk.Client) (map[string][]string, error) {
	return sdk.KeysOfAPI(ctx, engine, apiRows)
}

// Unpack makes a payment of each row of a part, unless that was done before. It changes no payment that exists, and may be repeated.
func (s Store) Unpack(ctx context.Context, link string) (rows int, _ error) {
	if _, err := s.Engine.Lookup(ctx, s.key(apiUnpacked, link)); !errors.Is(err, sdk.ErrNotFound) {
		return 0, err
	}
	parts := packedParts{Store: s, rows: map[string][]Row{}}
	own, err := parts.read(ctx, link)
	if len(own) == 0 || err != nil {
		return 0, err
	}
	all, err := forEach(ctx, byPayment(own), func(ctx context.Context, rows []Row) (p stored, err error) {
		latest, err := parts.latest(ctx, rows[len(rows)-1])
		if err != nil {
			return p, err
		}
		p = stored{state: latest.State, rows: rows}
		if p.instance, _, err = s.create(ctx, link, latest); err == nil && !p.state.Final() {
			err = s.pin(ctx, latest.TransactionID)
		}
		return p, err
	})
	if err == nil {
		err = s.bindRequests(ctx, all)
	}
	if err == nil { // The nodes know the tenant by its parts until those expire.
		err = s.Announce(ctx)
	}
	if err != nil {
		return 0, err
	}
	last := slices.MaxFunc(all, func(a, b stored) int { return cmp.Compare(a.instance, b.instance) })
	return len(own), s.bind(ctx, s.key(apiUnpacked, link), last.instance)
}

// packedParts reads each part once. It is safe for concurrent use.
type packedParts struct {
	Store
	mu   sync.Mutex
	rows map[string][]Row
}

// read returns no rows for a part that has expired.
func (p *packedParts) read(ctx context.Context, link string) ([]Row, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if rows, isRead := p.rows[link]; isRead {
		return rows, nil
	}
	var part struct {
		Rows []Row `json:"importedPayments"`
	}
	err := p.decode(ctx, p.key(apiRows, link), &part)
	if err == nil {
		p.rows[link] = part.Rows
	}
	return part.Rows, err
}

// decode leaves variables as they are if the engine lacks the key.
func (p *packedParts) decode(ctx context.Context, key sdk.OnceKey, variables any) error {
	return transient.Retry(ctx, func() error {
		view, err := p.Engine.Lookup(ctx, key)
		if err == nil {
			return json.Unmarshal(view.Variables, variables)
		}
		if errors.Is(err, sdk.ErrNotFound) {
			return nil
		}
		return err
	})
}

// latest returns the row that counts for the id of a row. An interrupted import may not have bound that id.
func (p *packedParts) latest(ctx context.Context, r Row) (Row, error) {
	var h head
	if err := p.decode(ctx, p.key(apiID, r.TransactionID), &h); err != nil || h.Link == "" {
		return r, err
	}
	rows, err := p.read(ctx, h.Link)
	for _, row := range slices.Backward(rows) {
		if row.TransactionID == r.TransactionID && row.State == h.State {
			row.RequestID = cmp.Or(row.RequestID, r.RequestID)
			return row, nil
		}
	}
	return r, cmp.Or(err, fmt.Errorf("the imported part %s lacks a row that is bound to it", h.Link))
}
