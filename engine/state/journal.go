package state

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
)

// JournalHead is the length of a journal and the id of its rules.
type JournalHead struct {
	Length  int32
	RulesID string
	Alarmed bool // a client has ever raised an incident
	// Settlement is the running instance of the settlement process, or 0.
	Settlement int64
	// Owner is set in the row of such an instance, which has no journal of its own and writes to that of Owner.
	Owner int64
}

// Fields implements the row codec.
func (h *JournalHead) Fields(c *record.Codec) {
	c.Int32(&h.Length)
	c.String(&h.RulesID)
	c.Bool(&h.Alarmed)
	if c.Tail(h.Settlement != 0 || h.Owner != 0) {
		c.Int(&h.Settlement)
		c.Int(&h.Owner)
	}
}

// JournalHead finds the journal of a root instance; nil if it has none.
func (v *View) JournalHead(owner int64) *JournalHead {
	h, _ := loadOf[JournalHead](v, tableJournal, owner)
	return h
}

// HasJournalRules reports whether the partition stores the rules with this id. Journals with equal rules share one row.
// It does not rely on the cache of decoded rules, which may hold those of a decision that was never committed.
func (v *View) HasJournalRules(id string) bool {
	if id != "" && id == v.definitions.committedRules {
		return true
	}
	where := v.key(tableJournalRules).text(id)
	if v.overlay != nil {
		if _, uncommitted := v.overlay.Own(where); uncommitted {
			return true
		}
	}
	found := v.has(where)
	if found {
		v.definitions.committedRules = strings.Clone(id)
	}
	return found
}

// JournalRules returns the rules of a journal that exists. The result is shared and must not be changed.
func (v *View) JournalRules(owner int64) *record.JournalRules {
	id := v.JournalHead(owner).RulesID
	rules := v.definitions.journalRules[id]
	if rules == nil {
		rules, _ = load[record.JournalRules](v, v.key(tableJournalRules).text(id))
		v.definitions.journalRules[strings.Clone(id)] = rules
	}
	return rules
}

// JournalEntry reads an entry that exists.
func (v *View) JournalEntry(owner int64, sequence int32) *record.JournalEntry {
	e, _ := load[record.JournalEntry](v, v.journalEntry(owner, sequence))
	return e
}

func (v *View) journalEntry(owner int64, sequence int32) rowKey {
	return v.key(tableJournal).num(owner).num(int64(sequence))
}

// Journal reads all entries of a root instance; nil if it has no journal.
func (v *View) Journal(owner int64) []record.JournalEntry {
	head := v.JournalHead(owner)
	if head == nil {
		return nil
	}
	entries := make([]record.JournalEntry, head.Length)
	for i := range entries {
		entries[i] = *v.JournalEntry(owner, int32(i+1))
	}
	return entries
}

// AppendJournal stores an entry. The first one opens the journal.
func (t *Tables) AppendJournal(j *record.Journal, at int64) {
	head := &JournalHead{RulesID: j.RulesID}
	if j.Sequence > 1 {
		head = t.JournalHead(j.ProcessInstanceKey)
	} else if !t.HasJournalRules(j.RulesID) {
		t.overlay.put(t.key(tableJournalRules).text(j.RulesID), t.overlay.encode(&j.Rules))
	}
	head.Length, head.Alarmed = j.Sequence, head.Alarmed || j.Kind == record.JournalIncident && j.Name == record.ErrorTypeUnknown
	if j.Kind == record.JournalSettling || j.Kind == record.JournalSettled {
		t.replaceSettlement(head, j)
	}
	t.overlay.put(t.key(tableJournal).num(j.ProcessInstanceKey), t.overlay.encode(head))
	entry := record.JournalEntry{At: at, Kind: j.Kind, Name: j.Name, Ref: j.Ref, Variables: j.Variables}
	t.overlay.insert(t.journalEntry(j.ProcessInstanceKey, j.Sequence), t.overlay.encode(&entry))
}

// replaceSettlement links the instance that an entry names to the journal, in place of the one before.
func (t *Tables) replaceSettlement(head *JournalHead, j *record.Journal) {
	if head.Settlement != 0 {
		t.overlay.remove(t.key(tableJournal).num(head.Settlement))
	}
	head.Settlement, _ = strconv.ParseInt(j.Name, 10, 64) // SETTLED has no name, which gives 0
	if head.Settlement != 0 {
		t.overlay.put(t.key(tableJournal).num(head.Settlement), t.overlay.encode(&JournalHead{Owner: j.ProcessInstanceKey}))
	}
}

// JournalOwner returns the owner of the journal that a root instance writes to, and 0 if there is none.
func (v *View) JournalOwner(root int64) int64 {
	head := v.JournalHead(root)
	if head == nil {
		return 0
	}
	return cmp.Or(head.Owner, root)
}

// DeleteJournal removes the journal of an instance, if it has one.
func (t *Tables) DeleteJournal(owner int64) {
	head := t.JournalHead(owner)
	if head == nil {
		return
	}
	for sequence := range head.Length {
		t.overlay.remove(t.journalEntry(owner, sequence+1))
	}
	t.overlay.remove(t.key(tableJournal).num(owner))
}
