//go:build integration || slow

package upgrade

import (
	"database/sql"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	_ "modernc.org/sqlite"
)

// storedRow is a row of a release's store, in the form in which a route of today must show it.
type storedRow struct {
	path string
	want any
}

// rowQueries read a store without payhub's code. Each selects a route and the JSON that its response must contain. A state counts only
// if it is final, because the hub goes on with the others.
var rowQueries = []string{
	`SELECT iif(kind = 'REQUEST', 'transfers?requests=true&', 'transfers?') || filter, json_object('items', json_array(json_object(
		'processInstanceKey', '' || instance_key, 'transactionId', transaction_id, 'clientRefId', client_ref,
		'clientCorrelationId', correlation_id, 'tenantId', tenant, 'payeeTenantId', payee_tenant, 'payer', payer, 'payee', payee,
		'amount', amount, 'currency', currency, 'startedAt', started_at, 'endedAt', iif(is_final, ended_at, 0), 'state', iif(is_final, state, ''),
		'details', json_object('code', iif(is_final, code, ''), 'legs', json((
			SELECT json_group_array(json_object('id', value ->> 'id', 'side', value ->> 'side', 'account', value ->> 'account',
				'amount', value -> 'amount')) FROM json_each(facts, '$."$payment".legs') WHERE is_final))))))
	FROM (SELECT *, ended_at > 0 AND state IN ('COMMITTED', 'ABORTED') AS is_final FROM (
		SELECT *, 'reference=' || transaction_id AS filter FROM payments
		UNION ALL SELECT *, 'amount=' || amount FROM payments WHERE amount <> ''))`,

	`SELECT 'instances/' || key, json_object('processDefinitionId', process_id, 'processDefinitionVersion', version,
		'processDefinitionKey', '' || definition_key, 'startedAt', started_at, 'endedAt', ended_at,
		'state', CASE state WHEN 1 THEN 'COMPLETED' WHEN 2 THEN 'TERMINATED' END) FROM instances`,

	// A line of a history that enters an element is "a", the time, a tab and the element's id.
	`WITH RECURSIVE lines (instance, line, rest) AS (SELECT instance_key, '', events FROM histories UNION ALL
		SELECT instance, substr(rest, 1, instr(rest, char(10))), substr(rest, instr(rest, char(10)) + 1) FROM lines WHERE instr(rest, char(10)))
	SELECT 'instances/' || instance, json_object('steps', json_group_array(json_object('enteredAt', CAST(substr(line, 2, 13) AS INTEGER),
		'elementId', substr(line, 16, instr(substr(line, 16), char(9)) - 1)))) FROM lines WHERE line GLOB 'a*' GROUP BY instance`,

	`SELECT 'definitions/' || key, json_object('processDefinitionId', process_id, 'version', version, 'deployedAt', deployed_at)
	FROM definitions`,

	`SELECT 'incidents', json_object('items', json_array(json_object('incidentKey', '' || key, 'elementId', element_id,
		'processInstanceKey', '' || instance_key, 'errorMessage', error, 'createdAt', created_at))) FROM incidents`,

	`SELECT 'actions/' || id, json_object('processInstanceKey', '' || instance_key, 'state', iif(ended, state, ''),
		'action', json_object('kind', kind, 'by', operator)) FROM actions`,

	`SELECT 'inbox/' || key, json_object('tenantId', tenant, 'source', source, 'name', name) FROM inbound`,

	`SELECT 'batches/' || id, json_object('payerFsp', tenant, 'correlationId', correlation_id, 'createdAt', started_at)
	FROM batches WHERE id <> ''`,
}

// copyStore returns a copy of a data folder's store on SQLite, so that the hub finds the files as the release has left them.
func (h *hub) copyStore(data string) *sql.DB {
	dir := h.t.TempDir()
	files, err := filepath.Glob(filepath.Join(h.dir, data, "operations.db*"))
	must(h.t, err)
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(h.t, err)
		must(h.t, os.WriteFile(filepath.Join(dir, filepath.Base(file)), content, 0o600))
	}
	db, err := sql.Open("sqlite", filepath.Join(dir, "operations.db"))
	must(h.t, err)
	if h.postgres != nil {
		h.copyTables(data, db)
	}
	return db
}

func (h *hub) readStoredRows(data string) (stored []storedRow) {
	db := h.copyStore(data)
	defer db.Close()
	for _, query := range rowQueries {
		rows, err := db.QueryContext(h.t.Context(), query)
		must(h.t, err)
		for rows.Next() {
			var row storedRow
			var want []byte
			must(h.t, rows.Scan(&row.path, &want))
			must(h.t, json.Unmarshal(want, &row.want))
			stored = append(stored, row)
		}
		must(h.t, rows.Err())
		must(h.t, rows.Close())
	}
	var isWritten bool // Two hubs of format 3 were killed before their first flush.
	must(h.t, db.QueryRowContext(h.t.Context(), "SELECT EXISTS (SELECT 1 FROM positions)").Scan(&isWritten))
	if isWritten && len(stored) == 0 {
		h.t.Errorf("no row of the store in %s was read", data)
	}
	return stored
}

func (h *hub) checkStoredRows(stored []storedRow) {
	for _, row := range stored {
		path, query, _ := strings.Cut("/api/v1/"+row.path, "?")
		response := h.do("GET", (&url.URL{Path: path, RawQuery: query}).String(), "")
		var got any
		must(h.t, json.Unmarshal([]byte(strings.TrimPrefix(response, "200 ")), &got))
		if !contains(got, row.want) {
			h.t.Errorf("%s lacks a part of the stored row\n%v\nin %.2000s", row.path, row.want, response)
		}
	}
}

// contains reports whether a JSON value has all that another has, apart from what is empty there.
func contains(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for name, value := range want {
			if !contains(object[name], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := got.([]any)
		return !slices.ContainsFunc(want, func(wanted any) bool {
			return !slices.ContainsFunc(items, func(item any) bool { return contains(item, wanted) })
		})
	}
	return want == nil || want == "" || want == 0.0 || got == want
}
