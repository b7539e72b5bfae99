package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// LookupParty finds the account an alias stands for. A closed account is found too: its standing says so.
func (l *Ledger) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	party, err := l.readParty(ctx, id)
	if err == nil && party == nil {
		err = l.checkMarks(ctx)
	}
	switch {
	case err != nil:
		return ams.NotSent[ams.Party](err)
	case party == nil:
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "no party has the %s %s", id.Type, id.Identifier)
	}
	call, _ := admitted.CallOf(ctx)
	call.Cache[lookedUp{l, party.Account}] = party
	return ams.Done(*party)
}

// lookedUp is the key of a party in the cache of the call that has found it.
type lookedUp struct {
	ledger  *Ledger
	account ams.Account
}

// lookedUpAccount is readAccount for a quote, which usually follows a lookup in the same call. The account then has no balance.
func (l *Ledger) lookedUpAccount(ctx context.Context, id ams.Account) (*account, error) {
	call, _ := admitted.CallOf(ctx)
	party, found := call.Cache[lookedUp{l, id}].(*ams.Party)
	if !found {
		return l.readAccount(ctx, id)
	}
	return &account{id: id, holder: party.Name, standing: party.Standing, balance: money.Amount{Currency: party.Currency}}, nil
}

// readParty returns nil if no account has the alias.
func (l *Ledger) readParty(ctx context.Context, id ams.PartyID) (*ams.Party, error) {
	if l.store.remote {
		return l.readPartyOnServer(ctx, id)
	}
	var party ams.Party
	err := l.reads.QueryRowContext(ctx, `SELECT a.id, a.holder, a.currency, a.standing FROM aliases s JOIN accounts a ON a.id = s.account
		WHERE s.type = ? AND s.identifier = ? AND s.sub_id = ?`, id.Type, id.Identifier, id.SubID).
		Scan(&party.Account, &party.Name, &party.Currency, &party.Standing)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return &party, err
}

func (l *Ledger) readPartyOnServer(ctx context.Context, id ams.PartyID) (*ams.Party, error) {
	for _, text := range []string{id.Type, id.Identifier, id.SubID} {
		// PostgreSQL stores no such text, and would fail the query for all who share it.
		if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
			return nil, nil
		}
	}
	return l.parties.Read(ctx, id)
}

// partiesQuery takes a JSON array of aliases. Each LIMIT keeps the plan at an index lookup for each alias.
const partiesQuery = `SELECT wanted.n, a.id, a.holder, a.currency, a.standing
	FROM jsonb_array_elements(?::jsonb) WITH ORDINALITY AS wanted (alias, n),
	LATERAL (SELECT account FROM aliases WHERE type = alias ->> 0 AND identifier = alias ->> 1 AND sub_id = alias ->> 2 LIMIT 1) AS s,
	LATERAL (SELECT * FROM accounts WHERE id = s.account LIMIT 1) AS a`

// readPartiesOnServer is readParty for several aliases.
func (l *Ledger) readPartiesOnServer(ctx context.Context, ids []ams.PartyID) ([]*ams.Party, error) {
	aliases := make([][3]string, len(ids))
	for i, id := range ids {
		aliases[i] = [3]string{id.Type, id.Identifier, id.SubID}
	}
	argument, err := json.Marshal(aliases)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	rows, err := l.reads.QueryContext(ctx, partiesQuery, string(argument))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	parties := make([]*ams.Party, len(ids))
	for rows.Next() {
		var n int
		var party ams.Party
		if err := rows.Scan(&n, &party.Account, &party.Name, &party.Currency, &party.Standing); err != nil {
			return nil, err
		}
		parties[n-1] = &party
	}
	return parties, rows.Err()
}

// readAccount reads an account outside the writer's transactions, nil when there is none. Of the institution's own accounts there
// are balance and statement too.
func (l *Ledger) readAccount(ctx context.Context, id ams.Account) (*account, error) {
	return scanAccount(id, l.reads.QueryRowContext(ctx, `SELECT kind, holder, currency, standing, balance, held FROM accounts WHERE id = ?`, id))
}
