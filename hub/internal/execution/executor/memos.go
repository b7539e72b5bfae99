package executor

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// memoPrefix, followed by a tenant and a name, names an entry that an adapter keeps with the payment, such as the verdict on an
// idempotency key at which its system failed.
const memoPrefix = "memo "

type memo struct {
	Value string `json:"value"`
}

// memos reads from the journal that the job carries, and appends at the engine. A read may miss what another delivery has just
// written. Writing that name then returns the other value.
type memos struct {
	journals Journals
	owner    int64

	mu    sync.Mutex
	known map[string][]byte
}

func newMemos(journals Journals, j Journal) *memos {
	m := &memos{journals: journals, owner: j.Owner, known: map[string][]byte{}}
	for _, e := range j.Entries {
		if e.Kind == record.JournalClient && strings.HasPrefix(e.Name, memoPrefix) {
			m.known[e.Name] = e.Variables
		}
	}
	return m
}

// tenantMemos are the memos of one tenant's adapter.
type tenantMemos struct {
	*memos
	prefix string
}

func (m *memos) of(tenant string) tenantMemos { return tenantMemos{m, memoPrefix + tenant + " "} }

// Read implements admitted.Memos.
func (m tenantMemos) Read(_ context.Context, name string) ([]byte, error) {
	m.mu.Lock()
	variables := m.known[m.prefix+name]
	m.mu.Unlock()
	if variables == nil {
		return nil, nil
	}
	var kept memo
	if err := json.Unmarshal(variables, &kept); err != nil {
		return nil, fmt.Errorf("memo %s cannot be read: %w", name, err)
	}
	return []byte(kept.Value), nil
}

// Once implements admitted.Memos.
func (m tenantMemos) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	entry := sdk.Append{Instance: m.owner, Name: m.prefix + name, Variables: memo{string(value)}, Unique: true}
	variables, written, err := m.journals.AppendJournal(ctx, entry)
	if err != nil {
		return nil, false, err
	}
	m.mu.Lock()
	m.known[entry.Name] = variables
	m.mu.Unlock()
	there, err = m.Read(ctx, name)
	return there, written, err
}
