package payment

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"sync"
)

// This file is compiled into a release by the script record, and only there.

var recorded sync.Map

var recording = sync.OnceValue(func() *os.File {
	file, err := os.CreateTemp(os.Getenv("JOURNALS"), filepath.Base(os.Args[0])+"-*.jsonl")
	if err != nil {
		panic(err)
	}
	return file
})

// record writes each new entry once, with the hashes of the journal before and after it.
func (p *Payment) record(e Entry) {
	parent := p.hash
	if parent == 0 && e.Sequence > 1 { // The payment was loaded from a store, without its earlier entries.
		return
	}
	hash := fnv.New64a()
	fmt.Fprintln(hash, parent, e.Sequence, e.At, e.Kind, e.Name, e.Ref, string(e.Variables))
	p.hash = hash.Sum64()
	if _, seen := recorded.LoadOrStore(p.hash, true); seen {
		return
	}
	entry := map[string]any{"n": e.Sequence, "at": e.At, "kind": e.Kind, "name": e.Name, "ref": e.Ref, "variables": string(e.Variables)}
	if err := json.NewEncoder(recording()).Encode(map[string]any{"id": p.hash, "parent": parent, "entry": entry}); err != nil {
		panic(err)
	}
}
