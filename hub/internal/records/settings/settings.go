// Package settings stores the versions of the tenants' settings in the replicated log.
//
// One register lists the versions, and every node polls it. Each document has a register of its own, under its digest, so that a poll
// stays small. The package does not interpret documents: package config does, and package rollout puts them into effect.
package settings

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/auth"
)

// Version is one entry of the history. The number 0 stands for each node's own file.
type Version struct {
	Number int    `json:"version"`
	Digest string `json:"digest"`
	// Action is the id of the operator action, which has the diff and the approval.
	Action      string    `json:"actionId"`
	By          string    `json:"by"`
	Reason      string    `json:"reason"`
	RequestedAt time.Time `json:"requestedAt"`
}

// Change is what an action of the kind apply-settings has as its variables.
type Change struct {
	// Base is the version that Diff was made against, and the only one that the change can replace.
	Base     int      `json:"base"`
	Document string   `json:"document"`
	Diff     []string `json:"changes"`
	// AllowMove lets a place with open payments, or a secret, get another address.
	AllowMove bool `json:"allowMove,omitempty"`
}

// ErrRejected marks a change that must not be applied, as opposed to a failure to check or store it.
var ErrRejected = errors.New("the settings are rejected")

// History lists versions, oldest first.
type History []Version

// Latest returns the zero Version if no settings have been applied.
func (h History) Latest() Version {
	if len(h) == 0 {
		return Version{}
	}
	return h[len(h)-1]
}

// Find returns the version that an action has made.
func (h History) Find(action string) (Version, bool) {
	for _, v := range h {
		if v.Action == action {
			return v, true
		}
	}
	return Version{}, false
}

// PollInterval is how often a node looks for a new version.
const PollInterval = time.Second

// The access guard lets only a hub write entries with these names.
const (
	entryVersion  = auth.SettingsEntryPrefix + "version "
	entryDocument = auth.SettingsEntryPrefix + "document"
)

const historyKey = "history"

type documentEntry struct {
	Document string `json:"document"`
}

// Log reads and appends versions.
type Log struct{ Engine register.Engine }

func (l Log) register(key string) register.Register {
	return register.Register{Engine: l.Engine, Key: sdk.OnceKey{Tenant: "operations", API: "settings", Key: key}}
}

// History reads all versions.
func (l Log) History(ctx context.Context) (History, error) {
	entries, err := l.register(historyKey).Read(ctx)
	if err != nil && !errors.Is(err, sdk.ErrNotSupported) { // the role connectors also runs on Zeebe
		return nil, err
	}
	history := History{}
	for _, e := range entries {
		if e.Kind != record.JournalClient || !strings.HasPrefix(e.Name, entryVersion) {
			continue
		}
		var v Version
		if err := json.Unmarshal(e.Variables, &v); err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name, err)
		}
		history = append(history, v)
	}
	return history, nil
}

// Document reads the document of a version.
func (l Log) Document(ctx context.Context, v Version) (string, error) {
	entries, err := l.register(v.Digest).Read(ctx)
	if err != nil {
		return "", err
	}
	for _, e := range entries {
		var stored documentEntry
		if json.Unmarshal(e.Variables, &stored) == nil && digest(stored.Document) == v.Digest {
			return stored.Document, nil
		}
	}
	return "", fmt.Errorf("the log lacks the document of version %d", v.Number)
}

// Append stores the version after c.Base. It is idempotent, and returns ErrRejected if another action has made that version.
func (l Log) Append(ctx context.Context, action contract.OperatorAction, c Change) (Version, error) {
	v := Version{
		Number: c.Base + 1, Digest: digest(c.Document), Action: action.ID, By: action.By, Reason: action.Reason, RequestedAt: action.At,
	}
	document := sdk.Append{Name: entryDocument, Variables: documentEntry{c.Document}, Unique: true}
	if err := l.register(v.Digest).Append(ctx, register.Pin(), document); err != nil {
		return Version{}, err
	}
	if c.Base == 0 {
		if err := l.announce(ctx); err != nil {
			return Version{}, err
		}
	}
	version := sdk.Append{Name: entryVersion + strconv.Itoa(v.Number), Variables: v, Unique: true}
	if err := l.register(historyKey).Append(ctx, register.Pin(), version); err != nil {
		return Version{}, err
	}
	history, err := l.History(ctx)
	if err != nil {
		return Version{}, err
	}
	if _, won := history.Find(action.ID); !won {
		return Version{}, Superseded(history.Latest())
	}
	return v, nil
}

// CheckSize rejects a document that [Log.Append] could not store, before it costs an approval.
func CheckSize(document string) error {
	entry, err := json.Marshal(documentEntry{document})
	if err == nil && len(entry) > record.MaxEntryVariables {
		const tooLarge = "they have %d bytes as JSON, and at most %d can be applied: serve some tenants from another hub"
		return fmt.Errorf(tooLarge, len(entry), record.MaxEntryVariables)
	}
	return err
}

// Superseded is the error for a change whose base is no longer the latest version.
func Superseded(latest Version) error {
	return fmt.Errorf("%w: version %d was applied after this request, so its diff is out of date", ErrRejected, latest.Number)
}

func digest(document string) string {
	sum := sha256.Sum256([]byte(document))
	return hex.EncodeToString(sum[:])
}
