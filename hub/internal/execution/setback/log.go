package setback

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// The names of the entries. All but a mark are followed by what makes them unique.
const (
	entryMark    = "mark"
	entryHour    = "hour "
	entryStopped = "stopped "
	entryLifted  = "lifted "
	entryWaived  = "waived "
)

const (
	hourLayout  = "2006-01-02T15"
	monthLayout = "2006-01"
	// searchedMonths bounds the search for the last mark of an idle ledger. Older ones are only in the nodes' files.
	searchedMonths = 13
)

// entry is a mark, with the number of stops that had been lifted when it was confirmed.
type entry struct {
	ledger.Mark
	Lifts int `json:"lifts"`
}

type stopEntry struct {
	Lifts       int           `json:"lifts"`
	Missing     []ledger.Mark `json:"missing,omitempty"`
	IntactUntil time.Time     `json:"intactUntil,omitzero"`
	// Action is that of a lift or a waiver.
	Action string `json:"action,omitempty"`
}

// sharedLog is a ledger's registers in the engine. A register only grows, so the marks are split by time:
//
//   - One for each hour has that hour's marks, and expires.
//   - One for each month has the first mark of each hour, and is pinned. It leads to the last hours that have marks.
//   - One has the stops, their lifts and the waived audits, and is pinned.
type sharedLog struct {
	engine register.Engine
	owner  string
}

// cursor is how far a node has read the marks. The zero value reads them anew.
type cursor struct {
	hour        string
	read, lifts int
}

func (l sharedLog) register(name string) register.Register {
	return register.Register{Engine: l.engine, Key: sdk.OnceKey{Tenant: l.owner, API: "ledger.marks", Key: name}}
}

func (l sharedLog) appendMark(ctx context.Context, now time.Time, e entry) error {
	hour := now.UTC().Format(hourLayout)
	first := sdk.Append{Name: entryHour + hour, Variables: e, Unique: true}
	err := l.register(now.UTC().Format(monthLayout)).Append(ctx, register.Pin(), first)
	if err == nil {
		err = l.register(hour).Append(ctx, sdk.Append{Name: entryMark, Variables: e})
	}
	if errors.Is(err, sdk.ErrNotSupported) { // On Zeebe only the node's file has the mark.
		return nil
	}
	return err
}

func (l sharedLog) appendStop(ctx context.Context, stop stopEntry) error {
	name := fmt.Sprint(entryStopped, stop.Lifts+1, " ", stop.Missing[len(stop.Missing)-1].Seq)
	return l.register("stops").Append(ctx, register.Pin(), sdk.Append{Name: name, Variables: stop, Unique: true})
}

func (l sharedLog) appendLift(ctx context.Context, number int, action string) error {
	lift := sdk.Append{Name: fmt.Sprint(entryLifted, number), Variables: stopEntry{Lifts: number, Action: action}, Unique: true}
	return l.register("stops").Append(ctx, register.Pin(), lift)
}

func (l sharedLog) appendWaiver(ctx context.Context, server, action string) error {
	waiver := sdk.Append{Name: entryWaived + server, Variables: stopEntry{Action: action}, Unique: true}
	return l.register("stops").Append(ctx, register.Pin(), waiver)
}

// entries returns those of a register whose names begin with one of some prefixes.
func (l sharedLog) entries(ctx context.Context, name string, prefixes ...string) ([]sdk.JournalEntry, error) {
	all, err := l.register(name).Read(ctx)
	if errors.Is(err, sdk.ErrNotSupported) { // the role connectors also runs on Zeebe
		return nil, nil
	}
	return slices.DeleteFunc(all, func(e sdk.JournalEntry) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(e.Name, prefix) })
	}), err
}

// read returns the last stop, and the marks that count and are beyond a cursor. It moves the cursor unless it fails.
func (l sharedLog) read(ctx context.Context, now time.Time, at *cursor) (Stop, []ledger.Mark, error) {
	stop, err := l.readStop(ctx)
	if err != nil {
		return Stop{}, nil, err
	}
	next := cursor{hour: now.UTC().Format(hourLayout), lifts: stop.lifts()}
	found, err := l.entries(ctx, next.hour, entryMark)
	if err != nil {
		return Stop{}, nil, err
	}
	next.read = len(found)
	if at.hour == next.hour && at.lifts == next.lifts {
		found = found[min(at.read, len(found)):]
	} else {
		earlier, err := l.readLastHours(ctx, now, next.hour)
		if err != nil {
			return Stop{}, nil, err
		}
		found = append(earlier, found...)
	}
	var marks []ledger.Mark
	for _, stored := range found {
		var e entry
		if err := json.Unmarshal(stored.Variables, &e); err != nil {
			return Stop{}, nil, err
		}
		if e.Lifts >= next.lifts && !slices.Contains(marks, e.Mark) {
			marks = append(marks, e.Mark)
		}
	}
	*at = next
	return stop, marks, nil
}

// readLastHours returns the marks of the last two hours that have any, except for one. Two, because the nodes' clocks differ.
func (l sharedLog) readLastHours(ctx context.Context, now time.Time, except string) (found []sdk.JournalEntry, err error) {
	year, month, _ := now.UTC().Date()
	var hours []sdk.JournalEntry
	for back := time.Month(0); back < searchedMonths && len(hours) == 0; back++ {
		name := time.Date(year, month-back, 1, 0, 0, 0, 0, time.UTC).Format(monthLayout)
		if hours, err = l.entries(ctx, name, entryHour); err != nil {
			return nil, err
		}
	}
	for _, first := range hours[max(0, len(hours)-2):] {
		found = append(found, first)
		if hour := strings.TrimPrefix(first.Name, entryHour); hour != except {
			marks, err := l.entries(ctx, hour, entryMark)
			if err != nil {
				return nil, err
			}
			found = append(found, marks...)
		}
	}
	return found, nil
}

func (l sharedLog) readStop(ctx context.Context) (stop Stop, _ error) {
	entries, err := l.entries(ctx, "stops", entryStopped, entryLifted, entryWaived)
	for _, stored := range entries {
		var e stopEntry
		if err := json.Unmarshal(stored.Variables, &e); err != nil {
			return Stop{}, err
		}
		switch {
		case strings.HasPrefix(stored.Name, entryWaived):
			stop.waived = append(stop.waived, strings.TrimPrefix(stored.Name, entryWaived))
		case strings.HasPrefix(stored.Name, entryLifted):
			if stop.Active && e.Lifts == stop.Number {
				stop.Active, stop.LiftedAt = false, stored.At
			}
		case e.Lifts != stop.lifts(): // its node did not know of a lift yet
		case !stop.Active:
			stop.Number, stop.Active, stop.Missing, stop.IntactUntil = e.Lifts+1, true, e.Missing, e.IntactUntil
		default:
			stop.Missing = append(without(stop.Missing, e.Missing), e.Missing...)
			if e.IntactUntil.Before(stop.IntactUntil) {
				stop.IntactUntil = e.IntactUntil
			}
		}
	}
	return stop, err
}
