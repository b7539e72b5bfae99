package imported

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/platform/transient"
)

const (
	// apiLink has the parts of the files that were approved.
	apiLink = "import.link"
	// apiRequest leads from a caller's key to its payment. The database has no request's route, so the key counts for every route.
	apiRequest = "import.request"
)

// ErrRejected marks a part that cannot be imported as it is.
var ErrRejected = errors.New("the import is rejected")

// Store stores the imported payments of a tenant in the engine.
type Store struct {
	Engine *sdk.Client
	Tenant string
	// Announce returns once every node looks the tenant's keys up.
	Announce func(ctx context.Context) error
}

// Add stores a part, and may be repeated. It calls approve unless the part belongs to a file that was approved before. It returns the
// rows whose state differs from the stored one.
func (s Store) Add(ctx context.Context, part Part, approve func(Summary) error) ([]Change, error) {
	if err := part.validate(); err != nil {
		return nil, err
	}
	own := link(digest(encode(part.Rows)), part.Next)
	approval := func(link string) sdk.OnceKey { // That of a plain import does not cover a correction.
		return s.key(apiLink, fmt.Sprint(link, part.Correct))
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
	// An interrupted import continues without another approval. A key needs an instance to lead to.
	first, _, err := s.create(ctx, own, part.Rows[0])
	for _, approved := range []string{own, part.Next} {
		if err == nil {
			err = s.bind(ctx, approval(approved), first)
		}
	}
	if err != nil {
		return nil, err
	}
	return s.Put(ctx, own, part.Rows, part.Correct)
}

func (p Part) validate() error {
	if len(p.Rows) == 0 || len(p.Rows) > MaxRows || len(p.Next) != len(digest(nil)) {
		return fmt.Errorf("%w: a part needs 1 to %d rows, and the link of the next part", ErrRejected, MaxRows)
	}
	for i, r := range p.Rows {
		if err := r.Validate(); err != nil {
			return fmt.Errorf("%w: row %d: %w", ErrRejected, i+1, err)
		}
	}
	return nil
}

// Put stores rows. They change each payment at most once under one name, so the repeat of an import does not undo a later one.
// It binds the request id of every row, so that a row that is not applied still keeps its request from being paid again.
func (s Store) Put(ctx context.Context, name string, rows []Row, correct bool) (changes []Change, _ error) {
	if err := s.Announce(ctx); err != nil {
		return nil, err
	}
	all, err := forEach(ctx, byPayment(rows), func(ctx context.Context, rows []Row) (stored, error) {
		return s.put(ctx, name, rows, correct)
	})
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		changes = append(changes, p.changes...)
	}
	return changes, s.bindRequests(ctx, all)
}

// stored is a payment after its rows.
type stored struct {
	instance int64
	state    contract.State
	rows     []Row
	changes  []Change
}

func (s Store) put(ctx context.Context, name string, rows []Row, correct bool) (p stored, err error) {
	p = stored{rows: rows, state: rows[0].State}
	var isNew bool
	if p.instance, isNew, err = s.create(ctx, name, rows[0]); err != nil || isNew && len(rows) == 1 && p.state.Final() {
		return p, err
	}
	for err = sdk.ErrJournalMoved; errors.Is(err, sdk.ErrJournalMoved); {
		err = transient.Retry(ctx, func() error { return s.update(ctx, name, &p, correct) })
	}
	if err != nil {
		return p, err
	}
	return p, s.pin(ctx, rows[0].TransactionID)
}

// endTimeout bounds the wait for the end of a payment's instance, which a busy partition may have deferred.
const endTimeout = 5 * time.Second

// pin makes the engine keep a doubt, and so its request id, until it is decided. It lets a final payment expire again.
func (s Store) pin(ctx context.Context, id string) error {
	return transient.Retry(ctx, func() error {
		view, err := s.Engine.Await(ctx, s.key(entry.APITransfer, id), endTimeout)
		if err != nil || observer.Of(view).Terms.Imported == nil {
			return err
		}
		return current.Record(ctx, s.Engine, view.Key)
	})
}

// start has the variables of a payment's instance. The operations store lists the payment by them. The results are for the last release,
// which does not read the journal, and may run again after a rollback.
type start struct {
	observer.Terms
	observer.Reported
	// Part names the rows that have created it.
	Part string `json:"importPart"`
}

// create returns the instance with a row's id. That may be a payment of the hub's own, which a site's channel connector has named.
func (s Store) create(ctx context.Context, name string, r Row) (instance int64, isNew bool, err error) {
	terms := r.terms(s.Tenant)
	variables := start{Terms: terms, Part: name}
	variables.Imported = nil
	switch results := &variables.Reported; r.State {
	case contract.Committed:
		results.Credit.Outcome, results.Book.Outcome = contract.Done, contract.Done
	case contract.Aborted:
		results.Quote.Outcome = contract.Rejected
	}
	once := sdk.Once{
		OnceKey: s.key(entry.APITransfer, r.TransactionID), BodyHash: []byte(observer.EntryImport), ProcessID: flows.PaymentRecord,
		Variables: variables, Journal: &sdk.Journal{Name: observer.EntryImport, Variables: terms},
	}
	err = transient.Retry(ctx, func() error {
		created, wasCreated, err := s.Engine.CreateOnce(ctx, once)
		if errors.Is(err, sdk.ErrKeyReused) {
			var view sdk.InstanceView
			view, err = s.Engine.Lookup(ctx, once.OnceKey)
			created = view.Instance
		}
		instance, isNew = created.Key, wasCreated
		return err
	})
	return instance, isNew, err
}

// update applies a payment's rows to its journal.
func (s Store) update(ctx context.Context, name string, p *stored, correct bool) error {
	view, err := s.Engine.LookupInstance(ctx, p.instance)
	if err != nil {
		return err
	}
	var begun start
	_ = json.Unmarshal(view.Variables, &begun) // A payment of the hub's own has other variables.
	before, last, isApplied := observer.Of(view), 0, false
	p.state = before.Status().State
	p.changes, last = changesBy(p.rows, p.state, correct)
	if isItsStart := last == 0 && begun.Part == name; last >= 0 && !isItsStart && before.Terms.Imported != nil {
		_, isApplied, err = s.Engine.AppendJournal(ctx, sdk.Append{
			Instance: view.Key, Name: observer.EntryImport + " " + name, Variables: p.rows[last].over(before.Terms),
			Sequence: before.Length + 1, Unique: true,
		})
	}
	if isApplied {
		p.state = p.rows[last].State
	}
	for i := range p.changes {
		p.changes[i].Applied = p.changes[i].Applied && isApplied
	}
	return err
}

// bindRequests binds the rows' request ids. A batch may repeat a request that has failed, so such a payment never hides another one.
func (s Store) bindRequests(ctx context.Context, all []stored) error {
	for _, areAborted := range []bool{false, true} {
		some := slices.DeleteFunc(slices.Clone(all), func(p stored) bool { return (p.state == contract.Aborted) != areAborted })
		_, err := forEach(ctx, some, func(ctx context.Context, p stored) (_ struct{}, err error) {
			for _, r := range p.rows {
				if r.RequestID != "" && !(areAborted && s.mayHavePaid(ctx, r.RequestID)) {
					err = cmp.Or(err, s.bind(ctx, s.key(apiRequest, r.RequestID), p.instance))
				}
			}
			return struct{}{}, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s Store) mayHavePaid(ctx context.Context, requestID string) bool {
	view, err := s.ByRequestID(ctx, requestID)
	return err == nil && observer.Of(view).Status().State != contract.Aborted
}

func (s Store) bind(ctx context.Context, key sdk.OnceKey, instance int64) error {
	return transient.Retry(ctx, func() error {
		_, err := s.Engine.BindShared(ctx, key, instance)
		return err
	})
}

func (s Store) key(api, key string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: s.Tenant, API: api, Key: key}
}

// ByRequestID returns the instance of the payment with a caller's key, or sdk.ErrNotFound, or [ErrPacked].
func (s Store) ByRequestID(ctx context.Context, key string) (sdk.InstanceView, error) {
	if key == "" || len(key) > maxText {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	view, err := s.Engine.Lookup(ctx, s.key(apiRequest, key))
	if err == nil && isHead(view) {
		return view, ErrPacked
	}
	return view, err
}
