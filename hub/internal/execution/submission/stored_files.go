package submission

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
)

// storedFiles is a rail's mailbox, with a copy of each file in the log. Many providers give a file out only once.
type storedFiles struct {
	queue    *Queue
	provider rail.Mailbox
	// names lists each file before it is fetched, so that all nodes know of one that is lost on its way.
	names catalog[fileName]

	fetching sync.Mutex
	// unsaved has the files that the log has not taken yet.
	unsaved map[string]rail.File
}

type fileName struct {
	Name string `json:"file"`
}

// storedCopy is the entry that leads from the name of a file to its blob.
type storedCopy struct {
	Name      string `json:"file"`
	MediaType string `json:"mediaType,omitempty"`
	Content   string `json:"fileId"`
}

const entryStored = "stored"

var errNotFetched = errors.New("cannot be fetched")

// list returns the files that any node has begun to fetch, and then the others that the provider offers.
func (f *storedFiles) list(ctx context.Context) (names []string, isOffered map[string]bool, err error) {
	request, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	offered, err := f.provider.ListFiles(request)
	if err != nil {
		return nil, nil, err
	}
	// The index is read second, so that it has each file which another node has taken from the provider.
	known, err := f.names.read(ctx, f.queue)
	isKnown := map[string]bool{}
	for _, file := range known {
		names, isKnown[file.Name] = append(names, file.Name), true
	}
	isOffered = map[string]bool{}
	for _, name := range offered {
		if isOffered[name] = true; !isKnown[name] {
			names = append(names, name)
		}
	}
	return names, isOffered, err
}

// ListFiles implements rail.Mailbox. It leaves out the files that neither the log nor the provider has.
func (f *storedFiles) ListFiles(ctx context.Context) (available []string, _ error) {
	names, isOffered, err := f.list(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !isOffered[name] {
			if _, err = f.findCopy(ctx, name); errors.Is(err, ErrNotFound) {
				continue
			} else if err != nil {
				return nil, err
			}
		}
		available = append(available, name)
	}
	return available, nil
}

// FetchFile implements rail.Mailbox. It returns a new file only once that is stored.
func (f *storedFiles) FetchFile(ctx context.Context, name string) (rail.File, error) {
	f.fetching.Lock()
	defer f.fetching.Unlock()
	if file, err := f.load(ctx, name); !errors.Is(err, ErrNotFound) {
		return file, err
	}
	if file, found := f.unsaved[name]; found {
		return file, f.save(ctx, name, file)
	}
	wasHandled, err := f.wasHandled(ctx, name)
	if err == nil && !wasHandled && f.names.since(fileName{name}).IsZero() {
		err = f.names.add(ctx, f.queue, digest([]byte(name)), fileName{name})
	}
	if err != nil {
		return rail.File{}, err
	}
	// A node that stops must not drop a file which the provider counts as delivered.
	lasting, cancel := outlast(ctx, sendTimeout)
	defer cancel()
	file, err := f.provider.FetchFile(lasting, name)
	if err != nil {
		return file, fmt.Errorf("%.100q %w: %w", name, errNotFetched, err)
	}
	if file.Name = cmp.Or(file.Name, name); wasHandled { // The provider keeps its files, so an old one needs no copy.
		return file, nil
	}
	return file, f.save(lasting, name, file)
}

// outlast returns a context that ends after a timeout, or a few seconds after its parent.
func outlast(parent context.Context, timeout time.Duration) (context.Context, func()) {
	const grace = 5 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(parent), timeout)
	stop := context.AfterFunc(parent, func() { time.AfterFunc(grace, cancel) })
	return ctx, func() {
		stop()
		cancel()
	}
}

func (f *storedFiles) save(ctx context.Context, name string, file rail.File) error {
	f.unsaved[name] = file
	id, err := f.queue.putBlob(ctx, file.Content[:min(len(file.Content), rail.MaxFileSize+1)]) // A larger one stays too large.
	if err != nil {
		return err
	}
	entry := sdk.Append{Name: entryStored, Variables: storedCopy{file.Name, file.MediaType, id}, Unique: true}
	if err := persist(ctx, func() error { return f.queue.register(apiStored, digest([]byte(name))).Append(ctx, entry) }); err != nil {
		return err
	}
	delete(f.unsaved, name)
	return nil
}

func (f *storedFiles) findCopy(ctx context.Context, name string) (found storedCopy, _ error) {
	entries, err := f.queue.register(apiStored, digest([]byte(name))).Read(ctx)
	i := slices.IndexFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == entryStored })
	if i < 0 {
		return found, cmp.Or(err, ErrNotFound)
	}
	err = json.Unmarshal(entries[i].Variables, &found)
	return found, err
}

func (f *storedFiles) load(ctx context.Context, name string) (rail.File, error) {
	stored, err := f.findCopy(ctx, name)
	if err != nil {
		return rail.File{}, err
	}
	content, err := f.queue.getBlob(ctx, stored.Content)
	return rail.File{Name: stored.Name, MediaType: stored.MediaType, Content: content}, err
}

func (f *storedFiles) wasHandled(ctx context.Context, name string) (bool, error) {
	entries, err := f.queue.register(apiFetched, digest([]byte(name))).Read(ctx)
	return len(entries) > 0, err
}

func (f *storedFiles) markHandled(ctx context.Context, name string) error {
	return f.queue.register(apiFetched, digest([]byte(name))).Append(ctx, register.Pin())
}

// Statements reads a rail's statements from the stored copies of its files.
type Statements struct {
	files  *storedFiles
	finder rail.StatementFinder
}

// Statements returns nil unless a rail's statements are among its files.
func (s *Service) Statements(at payment.Place) *Statements {
	q := s.Find(at)
	if q == nil || q.files == nil {
		return nil
	}
	finder, finds := q.on.Rail.(rail.StatementFinder)
	if !finds {
		return nil
	}
	return &Statements{q.files, finder}
}

// Capabilities returns those of the rail.
func (s *Statements) Capabilities(ctx context.Context) (rail.Capabilities, error) {
	return s.files.queue.on.Rail.Capabilities(ctx)
}

// Statement implements rail.StatementReader.
func (s *Statements) Statement(ctx context.Context, from, to time.Time) (rail.Statement, error) {
	return s.finder.FindStatement(ctx, s.files, from, to)
}
