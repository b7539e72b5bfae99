package imported

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/transient"
)

// The namespaces of an import. The engine reads an instance for each key that is bound to it, so the keys lead to a small head, which
// names the instance that has the rows. A part has a head for each state, so an import learns a stored state without reading rows.
const (
	apiRows    = "import.rows"
	apiHead    = "import.head"
	apiLink    = "import.link"
	apiID      = "import.id"
	apiRequest = "import.request"
)

type rowVariables[T any] struct {
	Rows T `json:"importedPayments"`
}

type headVariables struct {
	Link  string         `json:"importedPart"`
	State contract.State `json:"importedState"`
}

// ErrRejected marks a part that cannot be imported as it is.
var ErrRejected = errors.New("the import is rejected")

// Store keeps imported payments in the engine, for its retention of idempotency keys. The zero value has none.
type Store struct {
	Engine *sdk.Client
	// Tenants are those with the setting importedPayments. No other tenant costs a read.
	Tenants []string
}

// Add stores a part, and may be repeated. It calls approve unless the part belongs to a file that was approved before. It returns the
// rows whose state differs from the stored one.
func (s Store) Add(ctx context.Context, tenant string, part Part, approve func(Summary) error) ([]Change, error) {
	if err := s.validate(ctx, tenant, part); err != nil {
		return nil, err
	}
	rows := encode(part.Rows)
	own := link(digest(rows), part.Next)
	approval := func(link string) sdk.OnceKey { // That of a plain import does not cover a correction.
		return sdk.OnceKey{Tenant: tenant, API: apiLink, Key: fmt.Sprint(link, part.Correct)}
	}
	_, err := s.Engine.Lookup(ctx, approval(own))
	switch {
	case !errors.Is(err, sdk.ErrNotFound):
	case part.Summary == nil || part.Summary.Checksum != own || part.Summary.Correct != part.Correct:
		err = fmt.Errorf("%w: the part is neither the first of a file nor the next of an approved one", ErrRejected)
	default:
		err = approve(*part.Summary)
	}
	if err != nil {
		return nil, err
	}
	if _, err := s.create(ctx, sdk.OnceKey{Tenant: tenant, API: apiRows, Key: own}, rowVariables[json.RawMessage]{rows}); err != nil {
		return nil, err
	}
	heads := map[contract.State]int64{}
	for _, r := range part.Rows {
		if heads[r.State] != 0 {
			continue
		}
		key := sdk.OnceKey{Tenant: tenant, API: apiHead, Key: own + string(r.State)}
		if heads[r.State], err = s.create(ctx, key, headVariables{own, r.State}); err != nil {
			return nil, err
		}
	}
	for _, approved := range []string{own, part.Next} {
		if _, err := s.bind(ctx, approval(approved), heads[part.Rows[0].State]); err != nil {
			return nil, err
		}
	}
	return s.bindRows(ctx, tenant, part, heads)
}

func (s Store) validate(ctx context.Context, tenant string, part Part) error {
	switch {
	case !slices.Contains(s.Tenants, tenant):
		return fmt.Errorf("%w: hub.tenants has no tenant %.40q with importedPayments: true", ErrRejected, tenant)
	case len(part.Rows) == 0 || len(part.Rows) > MaxRows || len(part.Next) != len(digest(nil)):
		return fmt.Errorf("%w: a part needs 1 to %d rows, and the link of the next part", ErrRejected, MaxRows)
	}
	for i, r := range part.Rows {
		if err := r.Validate(); err != nil {
			return fmt.Errorf("%w: row %d: %w", ErrRejected, i+1, err)
		}
	}
	return nil
}

func (s Store) create(ctx context.Context, key sdk.OnceKey, variables any) (instance int64, err error) {
	once := sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: flows.PaymentRecord, Variables: variables}
	err = transient.Retry(ctx, func() error {
		created, _, err := s.Engine.CreateOnce(ctx, once)
		instance = created.Key
		return err
	})
	return instance, err
}

// bind makes a key lead to a head. leads is false if the key was bound to that head before, and to another one since.
func (s Store) bind(ctx context.Context, key sdk.OnceKey, head int64) (leads bool, err error) {
	err = transient.Retry(ctx, func() error {
		heads, err := s.Engine.BindShared(ctx, key, head)
		leads = slices.Index(heads, head) == len(heads)-1
		return err
	})
	return leads, err
}

// ByID returns the latest row with a transaction id, or sdk.ErrNotFound.
func (s Store) ByID(ctx context.Context, tenant, id string) (Row, error) {
	return s.find(ctx, sdk.OnceKey{Tenant: tenant, API: apiID, Key: id}, func(r Row) bool { return r.TransactionID == id })
}

// ByRequestID returns the latest payment with a caller's key, or sdk.ErrNotFound.
func (s Store) ByRequestID(ctx context.Context, tenant, key string) (Row, error) {
	row, err := s.find(ctx, sdk.OnceKey{Tenant: tenant, API: apiRequest, Key: key}, func(r Row) bool { return r.RequestID == key })
	if err != nil {
		return row, err
	}
	// A later file may have corrected the payment. An interrupted import may not have bound its id yet.
	if latest, err := s.ByID(ctx, tenant, row.TransactionID); !errors.Is(err, sdk.ErrNotFound) {
		return latest, err
	}
	return row, nil
}

func (s Store) find(ctx context.Context, key sdk.OnceKey, matches func(Row) bool) (Row, error) {
	if !slices.Contains(s.Tenants, key.Tenant) || key.Key == "" || len(key.Key) > maxText {
		return Row{}, sdk.ErrNotFound
	}
	var head headVariables
	if err := s.read(ctx, key, &head); err != nil {
		return Row{}, err
	}
	var part rowVariables[[]Row]
	if err := s.read(ctx, sdk.OnceKey{Tenant: key.Tenant, API: apiRows, Key: head.Link}, &part); err != nil {
		return Row{}, err
	}
	for _, row := range slices.Backward(part.Rows) {
		if row.State == head.State && matches(row) {
			return row, nil
		}
	}
	return Row{}, fmt.Errorf("the imported part %s lacks a row that is bound to it", head.Link)
}

func (s Store) read(ctx context.Context, key sdk.OnceKey, variables any) error {
	view, err := s.Engine.Lookup(ctx, key)
	if err != nil {
		return err
	}
	return json.Unmarshal(view.Variables, variables)
}
