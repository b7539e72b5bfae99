//go:build slow

package access

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

// ofTheNode are the read routes that describe the running process and not its rows, so that a restart changes them.
var ofTheNode = []string{"/api/v1/cluster", "/api/v1/doctor", "/api/v1/places", "/api/v1/events", "/api/v1/rejections"}

// readQueries are the requests of a route beyond the one without a query.
var readQueries = map[string][]string{
	"/v1/payments": {
		"state=ABORTED", "state=RECEIVED", "reference=zqreference", "batch={batch}", "original={payment}", "limit=1",
		"account=green-1", "account=green-shop", "party=" + bluePhone, "party=27710009999",
	},
	"/api/v1/transfers": {
		"sort=endedAt", "sort=amount", "sort=changedAt", "state=IN_DOUBT", "party=" + greenPhone, "party=green-shop", "batchId={batch}",
		"anyTenant=redbank", "error=INSUFFICIENT_FUNDS", "currency=KES", "amount=2.50", "requests=true",
		"sort=state", "sort=currency",
	},
	"/api/v1/search": {"q=" + greenPhone, "q=27710009999", "q=0710101999", "q={payment}", "q=2.50+USD", "q=green-shop"},
}

// sharedRows is a hub's data folder with payments of several kinds, and the callers that read them.
type sharedRows struct {
	t    *testing.T
	idp  *authtest.Provider
	dir  string
	keys map[string]string // Authorization headers by caller
	// values fill the braces of paths and queries. A key is a name with the segment before it, or a name alone.
	values map[string]string
}

func newSharedRows(t *testing.T) *sharedRows {
	s := &sharedRows{t: t, idp: newProvider(t), dir: t.TempDir(), keys: map[string]string{}}
	var keys []guard.Key
	for name, limits := range map[string]auth.Assignment{
		"green":    {Tenants: []string{"greenbank"}},
		"blue":     {Tenants: []string{"bluebank"}},
		"red":      {Tenants: []string{"redbank"}},
		"red-shop": {Tenants: []string{"redbank"}, Accounts: []string{"ACCOUNT_ID/red-shop"}},
		"busy":     {Tenants: []string{"greenbank"}, Accounts: []string{"MSISDN/" + greenPhone}},
		"small":    {Tenants: []string{"greenbank"}, Accounts: []string{"ACCOUNT_ID/green-shop"}},
	} {
		limits.Role = auth.PaymentClient
		secret, key, err := guard.NewKey(name, limits, time.Now().Add(time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		keys, s.keys[name+" key"] = append(keys, key), "Bearer "+secret
	}
	content, err := json.Marshal(keys)
	if err == nil {
		err = os.WriteFile(filepath.Join(s.dir, "keys.json"), content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *sharedRows) start(store string) *hub {
	return start(s.t, s.idp, "--data", filepath.Join(s.dir, "data"), "--gateway.security.apiKeys", filepath.Join(s.dir, "keys.json"),
		"--operations.store", store)
}

// fill makes payments that are committed, aborted, refunded, scheduled, in a batch, and to a small seller.
func (s *sharedRows) fill(h *hub) {
	sent := 0
	post := func(caller, path, body string) string {
		sent++
		return h.want(http.StatusCreated, h.send(http.DefaultClient, h.HTTP, "POST "+path, body,
			"Authorization", s.keys[caller], "Idempotency-Key", fmt.Sprint("key-", sent), "Prefer", "wait=5")).field("id")
	}
	toShop := `{"from":{"type":"MSISDN","id":"` + greenPhone + `"},"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},` +
		`"amount":"2.50","currency":"USD"}`
	channel, instance := h.pay("first")
	payment := post("green key", "/v1/payments", orderToBlue("3"))
	post("blue key", "/v1/payments/"+payment+"/refunds", "")
	post("green key", "/v1/payments", orderToBlue("99999"))
	post("busy key", "/v1/payments", toShop)
	post("busy key", "/v1/payments", with(toShop, `"executeAt":"`+time.Now().Add(24*time.Hour).UTC().Format(time.RFC3339)+`"`))
	batch := post("green key", "/v1/batches", `{"payments":[`+orderToBlue("4")+`]}`)
	testkit.Eventually(s.t, "only the scheduled payment is open", func() bool {
		open := h.as("operator", "GET /api/v1/instances?state=ACTIVE", "").values("processDefinitionId")
		open = slices.DeleteFunc(open, func(flow string) bool { return flow == "hold-reaper" })
		return h.as("operator", "GET /api/v1/batches/"+batch, "").status == http.StatusOK && len(open) == 1
	})
	s.values = map[string]string{
		"payment": payment, "payments/id": payment, "transfers/id": payment, "transactionId": channel, "correlationId": "first",
		"instances/key": instance, "workflowInstanceKey": instance, "batch": batch, "batchId": batch, "batches/id": batch,
		"tenant": "greenbank", "date": time.Now().UTC().Format(time.DateOnly), "type": "MSISDN", "{type}/id": greenPhone, "{tenant}/key": "busy",
	}
}

// requests lists every GET route of the OpenAPI files.
func (s *sharedRows) requests(h *hub) (all []string) {
	filledAt := time.Now().UTC()
	for _, file := range []string{"/v1/openapi.yaml", "/api/v1/openapi.yaml", "/openapi.yaml"} {
		described, err := openapi3.NewLoader().LoadFromData([]byte(h.want(http.StatusOK, h.as("viewer", "GET "+file, "")).body))
		h.must(err)
		for path, item := range described.Paths.Map() {
			if item.Get == nil || slices.Contains(ofTheNode, path) {
				continue
			}
			if path == "/api/v1/instances" { // Some reads start an instance.
				path += "?to=" + url.QueryEscape(filledAt.Format(time.RFC3339Nano))
			}
			all = append(all, s.resolve(path))
			for _, query := range readQueries[path] {
				all = append(all, s.resolve(path+"?"+query))
			}
		}
	}
	slices.Sort(all)
	return all
}

// resolve fills the braces of a request. A name without a value gets one that finds nothing.
func (s *sharedRows) resolve(request string) string {
	segments := strings.SplitAfter(strings.ReplaceAll(request, "={", "=\x00/{"), "/")
	resolved := ""
	for i, segment := range segments {
		name, rest, isName := strings.Cut(strings.TrimPrefix(segment, "{"), "}")
		if !isName {
			resolved += strings.TrimSuffix(segment, "\x00/")
			continue
		}
		value, known := s.values[segments[i-1]+name]
		if !known {
			value, known = s.values[name]
		}
		if !known {
			value = "1"
		}
		resolved += value + rest
	}
	return resolved
}

// get sends a GET, or a POST if a search's body follows the path.
func (s *sharedRows) get(h *hub, caller, request string) response {
	tenant := "greenbank"
	for _, other := range []string{"blue", "red"} {
		if strings.HasPrefix(caller, other) {
			tenant = other + "bank"
		}
	}
	if key, hasKey := s.keys[caller]; hasKey {
		return h.send(http.DefaultClient, h.HTTP, "GET "+request, "", "Authorization", key, "Platform-TenantId", tenant)
	}
	if path, search, isSearch := strings.Cut(request, " "); isSearch {
		return h.as(caller, "POST "+path, search)
	}
	return h.as(caller, "GET "+request, "", "Platform-TenantId", tenant)
}

// ofTheMoment matches what depends on the time of a response, on how far the log has got, or on the process's masking key.
var ofTheMoment = regexp.MustCompile(`"partitions":\[[^\]]*\]|"minutes":\[[^\]]*\]|"lastSeen":\d+|masked-[\w-]{16}`)

// byTheHour matches the reads whose period ends with the current hour or day.
var byTheHour = regexp.MustCompile(`/overview|/money$|/day-closes/|/work`)

// readAll returns the response to each request of each caller.
func (s *sharedRows) readAll(h *hub, requests []string) map[string]string {
	all := map[string]string{}
	for _, caller := range slices.AppendSeq([]string{"operator", "green-viewer", "blue-operator", "red-operator"}, maps.Keys(s.keys)) {
		for _, request := range requests {
			got := s.get(h, caller, request)
			all[caller+": "+request] = fmt.Sprint(got.status, " ", ofTheMoment.ReplaceAllString(got.body, ""))
		}
	}
	return all
}

// The node fills a second store from the same log, so PostgreSQL has its rows as it writes them, which is packed.
func TestReadsAgreeOnBothDatabasesAndDoNotGrowWithHistory(t *testing.T) {
	server, s := ledgertest.PostgresFor(t), newSharedRows(t)
	h := s.start("sqlite")
	s.fill(h)
	requests, hour := s.requests(h), time.Now().Truncate(time.Hour)
	inFile := s.readAll(h, requests)
	h.stop()

	h.must(server.Exec(t.Context(), pgcount.ReportPlans))
	proxy := pgcount.Start(t, server.URL(""))
	h = s.start(proxy.URL)
	testkit.Eventually(t, "the second store is filled", func() bool {
		const last = "/api/v1/batches"
		return fmt.Sprint(http.StatusOK, " ", s.get(h, "operator", last).body) == inFile["operator: "+last]
	})
	onServer := s.readAll(h, requests)
	for _, read := range slices.Sorted(maps.Keys(inFile)) {
		if byTheHour.MatchString(read) && time.Since(hour) >= time.Hour {
			t.Logf("%s is not compared, because another hour has begun", read)
			continue
		}
		if diff := cmp.Diff(inFile[read], onServer[read]); diff != "" || strings.HasPrefix(onServer[read], "500") {
			t.Errorf("%s gives %.3s (-SQLite +PostgreSQL):\n%s", read, onServer[read], diff)
		}
	}
	if small := onServer["small key: /v1/payments"]; strings.Count(small, `"createdAt"`) != 2 {
		t.Errorf("the small seller lists %s", small)
	}
	s.checkGrowth(h, server, proxy, onServer)
	s.checkGrowthAfterTenant(h, server, proxy)
}

// copyPayment adds the copies from one number to another of a payment, each 100 ms older than the last and with ids of its own.
const copyPayment = `
	CREATE TEMPORARY TABLE copies AS SELECT instance_key AS original, instance_key + 2000000000 - 100 * n AS key,
		md5(n::text) AS id, 60000 + 100 * n AS age, transaction_id, correlation_id
		FROM payments, generate_series(%d, %d) AS n WHERE transaction_id = '%s';
	INSERT INTO payments SELECT copy.* FROM copies c JOIN payments p ON instance_key = original, jsonb_populate_record(p, jsonb_build_object(
		'instance_key', key, 'transaction_id', id, 'correlation_id', 'c' || id, 'started_at', started_at - age, 'ended_at', ended_at - age,
		'changed_at', changed_at - age, 'named_at', changed_at - age)) AS copy;
	INSERT INTO payment_names SELECT CASE name WHEN transaction_id THEN id WHEN correlation_id THEN 'c' || id ELSE name END, key,
		listed_at - age FROM copies JOIN payment_names ON instance_key = original;
	INSERT INTO instances SELECT copy.* FROM copies c JOIN instances i ON i.key = original, jsonb_populate_record(i, jsonb_build_object(
		'key', c.key, 'business_id', '', 'started_at', started_at - age, 'ended_at', ended_at - age)) AS copy;
	INSERT INTO histories SELECT copy.* FROM copies JOIN histories h ON instance_key = original, jsonb_populate_record(h, jsonb_build_object(
		'instance_key', key, 'last_key', key + 99)) AS copy;
	DROP TABLE copies;
	ANALYZE`

// checkGrowth compares the rows that each successful read takes among 2,000 and 20,000 payments.
func (s *sharedRows) checkGrowth(h *hub, server *ledgertest.Postgres, proxy *pgcount.Proxy, responses map[string]string) {
	reads := slices.Sorted(maps.Keys(responses))
	reads = slices.DeleteFunc(reads, func(read string) bool { return !strings.HasPrefix(responses[read], "200") })
	s.compareRows(h, proxy, append(reads, s.listReads(h)...), 2000, func(from, to int) {
		h.must(server.Exec(s.t.Context(), fmt.Sprintf(copyPayment, from, to, s.values["transactionId"])+";"+addParts))
	})
}

// keepOldestForRed makes the copies above a number redbank's payments in KES to red-shop, of an old version, and deletes the others.
const keepOldestForRed = `
	CREATE TEMPORARY TABLE copies AS SELECT instance_key + 2000000000 - 100 * n AS key, n > %d AS is_kept
		FROM payments, generate_series(1, 20000) AS n WHERE transaction_id = '%s';
	UPDATE payments SET tenant = 'redbank', payee_tenant = 'redbank', currency = 'KES', payee = 'ACCOUNT_ID:red-shop'
		WHERE instance_key IN (SELECT key FROM copies WHERE is_kept);
	INSERT INTO payment_names SELECT 'red-shop', key, started_at FROM copies JOIN payments ON instance_key = key WHERE is_kept;
	UPDATE instances SET owner = '=redbank', definition_key = 7 WHERE key IN (SELECT key FROM copies WHERE is_kept);
	TRUNCATE decision_instances, user_tasks;
	DELETE FROM copies WHERE is_kept;
	DELETE FROM payments WHERE instance_key IN (SELECT key FROM copies);
	DELETE FROM payment_names WHERE instance_key IN (SELECT key FROM copies);
	DELETE FROM instances WHERE key IN (SELECT key FROM copies);
	DELETE FROM histories WHERE instance_key IN (SELECT key FROM copies);
	DROP TABLE copies`

// addParts gives an evaluation and an ended task to each instance of greenbank, and to a hundredth of redbank's.
const addParts = `
	CREATE TEMPORARY TABLE ended AS SELECT key, definition_key, ended_at, owner FROM instances
		WHERE ended_at > 0 AND (owner = '=greenbank' OR owner = '=redbank' AND key / 100 % 100 = 0);
	INSERT INTO decision_instances OVERRIDING SYSTEM VALUE
		SELECT key, key, key, 8, 'fee', '', 1, '', definition_key, key, 0, ended_at, '', '1', '{}', owner FROM ended ON CONFLICT DO NOTHING;
	INSERT INTO user_tasks
		SELECT key, key, 0, definition_key, 'pay', 1, 'review', 'COMPLETED', '', '', '', 0, 0, 0, 0, '', '{}', ended_at, ended_at, owner
		FROM ended ON CONFLICT DO NOTHING;
	DROP TABLE ended;
	ANALYZE`

// abortSome aborts a third of greenbank's copies.
const abortSome = `UPDATE payments SET state = 'ABORTED'
	WHERE tenant = 'greenbank' AND correlation_id = 'c' || transaction_id AND instance_key % 3 = 0`

// checkGrowthAfterTenant compares the reads of a tenant, a party and a currency with 11,000 old payments, after 900 and 9,000 newer ones.
func (s *sharedRows) checkGrowthAfterTenant(h *hub, server *ledgertest.Postgres, proxy *pgcount.Proxy) {
	const newer = 900
	reads := []string{
		"operator: /api/v1/transfers?anyTenant=redbank",
		"operator: /api/v1/transfers?currency=KES",
		"operator: /api/v1/transfers?party=red-shop",
		"operator: /api/v1/instances?processDefinitionKey=7",
		"red key: /v1/payments",
		"red key: /v1/payments?state=COMMITTED",
		"red key: /v1/payments?state=ABORTED",
		"red-shop key: /v1/payments?state=COMMITTED",
		"red-operator: /api/v1/transfers?state=COMMITTED",
		"red-operator: /api/v1/transfers?state=ABORTED,IN_DOUBT",
		"red-shop key: /v1/payments",
		"red-shop key: /v1/accounts/ACCOUNT_ID/red-shop/statement",
		"red key: /v1/payments?account=red-shop",
		"red key: /v1/payments?party=red-shop",
		"red-operator: /api/v1/transfers",
		"red-operator: /api/v1/instances",
		`red-operator: /v2/process-instances/search {"sort":[{"field":"startDate","order":"DESC"}]}`,
		`red-operator: /v2/decision-instances/search {"sort":[{"field":"evaluationDate","order":"DESC"}]}`,
		`red-operator: /v2/user-tasks/search {"sort":[{"field":"completionDate","order":"DESC"}],` +
			`"filter":{"state":{"$in":["COMPLETED","CANCELED"]}}}`,
	}
	payment := s.values["transactionId"]
	h.must(server.Exec(s.t.Context(), fmt.Sprintf(keepOldestForRed, 10*newer, payment)))
	s.compareRows(h, proxy, reads, newer, func(from, to int) {
		h.must(server.Exec(s.t.Context(), fmt.Sprintf(copyPayment, from, to, payment)+";"+abortSome+";"+addParts))
	})
}

// withoutIndex matches the lists of payments that may read all rows of their period.
var withoutIndex = regexp.MustCompile(`^/api/v1/transfers\?.*(sort=(endedAt|transactionId|payer|payee)$|[pP]artyIdType=)`)

// compareRows counts the rows of each read after some copies, and after ten times as many.
func (s *sharedRows) compareRows(h *hub, proxy *pgcount.Proxy, reads []string, copies int, addCopies func(from, to int)) {
	// The node's own polls count too, and PostgreSQL may change its plan for a small table.
	const noise = 200
	recent := url.QueryEscape(time.Now().Add(-3 * time.Minute).UTC().Format(time.RFC3339))
	measure := func(read string) pgcount.Counts {
		caller, request, _ := strings.Cut(read, ": ")
		switch {
		case request == "/api/v1/transfers.csv": // It has no first page.
			request += "?from=" + recent
		case withoutIndex.MatchString(request) && strings.Contains(request, "page="):
			request += "&startFrom=" + recent
		case withoutIndex.MatchString(request):
			request += "&from=" + recent
		}
		proxy.Take()
		got := s.get(h, caller, request)
		if got.status != http.StatusOK {
			s.t.Errorf("%s: %d %s", read, got.status, got.body)
		}
		counts := proxy.Take()
		counts.Rows -= totalOf(got.body)
		return counts
	}
	addCopies(1, copies)
	before := map[string]int{}
	for _, read := range reads {
		before[read] = measure(read).Rows
	}
	addCopies(copies+1, 10*copies)
	for _, read := range reads {
		after := measure(read)
		if after.Rows > 2*before[read]+noise {
			after = measure(read) // A periodic job may have run meanwhile.
		}
		if after.Rows > 2*before[read]+noise {
			s.t.Errorf("%s reads %d rows, and then %d. Its heaviest statement is %s", read, before[read], after.Rows, brief(after.Heaviest))
		}
	}
}

var planLines = regexp.MustCompile(`(?m)^ *"(Query Text|Node Type|Relation Name|Index Name|Actual Rows|Actual Loops)": .*$`)

// brief returns the end of a statement, which follows the tenant views, and the outline of its plan.
func brief(plan string) (text string) {
	for _, line := range planLines.FindAllString(plan, -1) {
		_, value, _ := strings.Cut(line, ": ")
		text += value[max(0, len(value)-600):] + " "
	}
	return text
}
