package guard

import (
	"slices"
	"strings"
)

// Effect is what a request, or a change of keys, roles or settings, has done. It is never truncated.
type Effect struct {
	// Changes has the lines of [auth.NoteEffect], or else one with - for each value that was removed and one with + for each that was
	// added. Exporters do not mask them.
	Changes []string `json:"changes,omitempty"`
	// A key's accounts name customers. They have the fields of a party, so that they get the same pseudonyms as in payments.
	AccountsRemoved []Account `json:"accountsRemoved,omitempty"`
	AccountsAdded   []Account `json:"accountsAdded,omitempty"`
}

// Account is an account that a key is limited to.
type Account struct {
	Type  string `json:"partyIdType"`
	ID    string `json:"partyIdentifier"`
	SubID string `json:"partySubIdOrType,omitempty"`
}

// Difference returns the effect of replacing some values with others.
func Difference(before, after []string) (e Effect) {
	for _, value := range without(before, after) {
		e.Changes = append(e.Changes, "- "+value)
	}
	for _, value := range without(after, before) {
		e.Changes = append(e.Changes, "+ "+value)
	}
	return e
}

func without(values, others []string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(value string) bool { return slices.Contains(others, value) })
}

func parseAccounts(names []string) (accounts []Account) {
	for _, name := range names {
		var a Account
		a.Type, name, _ = strings.Cut(name, "/")
		a.ID, a.SubID, _ = strings.Cut(name, "/")
		accounts = append(accounts, a)
	}
	return accounts
}
