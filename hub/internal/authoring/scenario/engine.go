package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// start is the time at which every case begins.
var start = time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)

const partition = 1

// maxRecords ends a case whose flow loops without waiting.
const maxRecords = 500_000

// store has the rows of an engine.
type store interface {
	state.Reader
	Apply([]record.Row)
}

// engine is one partition on a fake clock. A job's handler may call it from several goroutines, while the clock stands still.
type engine struct {
	mu      sync.Mutex
	core    *core.Core
	store   store
	now     int64 // ms
	records int
	// observe sees every committed batch.
	observe func(*record.Batch)
}

// newEngine starts from the rows of earlier batches.
func newEngine(rows []record.Row, limits core.Limits, observe func(*record.Batch)) *engine {
	e := &engine{store: state.NewMemory(), now: start.UnixMilli(), observe: observe}
	e.store.Apply(rows)
	e.core = core.New(partition, 1, e.store, limits)
	return e
}

func (e *engine) clock() time.Time { return time.UnixMilli(e.now) }

// decide commits one batch, with or without a command.
func (e *engine) decide(commands ...core.Command) ([]core.Response, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	out := e.core.Decide(core.Input{Now: e.now, Seed: uint64(e.records) + 1, Format: dataformat.Known().Newest, Commands: commands})
	e.records++
	if out.Batch != nil {
		e.store.Apply(out.Batch.Rows)
		e.core.Committed(out.Batch)
		e.observe(out.Batch)
		e.records += len(out.Batch.Records)
	}
	if e.records > maxRecords {
		return nil, fmt.Errorf("the case has written more than %d records: a flow may be in an endless loop", maxRecords)
	}
	return out.Responses, nil
}

// submit executes a command and returns its response, which may be a rejection.
func (e *engine) submit(command record.Record) (record.Record, error) {
	responses, err := e.decide(core.Command{RequestID: 1, Record: command})
	if err != nil || len(responses) == 0 {
		return record.Record{}, err
	}
	return responses[0].Record, nil
}

// send is submit for the case's own commands. A rejection is an error.
func (e *engine) send(key int64, intent record.Intent, value record.Value) (record.Value, error) {
	response, err := e.submit(record.NewCommand(key, intent, value))
	if response.IsRejection() {
		return nil, errors.New(response.RejectionReason)
	}
	return response.Value, err
}

func (e *engine) lookup(request core.LookupRequest) core.Lookup {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.core.Lookup(request)
}

func document(variables any) (record.Document, error) {
	text, err := json.Marshal(variables)
	if err != nil || string(text) == "null" {
		return nil, err
	}
	return record.ParseDocument(text)
}
