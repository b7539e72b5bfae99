//go:build integration || slow

package railtest_test

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
)

type object = map[string]any

// bulk is a correct HTTP adapter with submissions unless it has a bug. Its parties are named after what the provider does.
type bulk struct {
	bug     string
	mu      sync.Mutex
	batches map[string]*batch
}

type batch struct {
	receipt string
	at      time.Time
	queries int
	Members []struct {
		ShortReference, Description string
		Party                       contract.Party
		Amount                      contract.Amount
	}
}

func (b *bulk) RoundTrip(r *http.Request) (*http.Response, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := r.Context().Err(); err != nil && r.Method == http.MethodGet {
		return nil, err
	}
	var body object
	switch {
	case r.URL.Path == "/capabilities":
		body = object{"operations": []string{"payout"}, "submissions": object{"dropsDuplicates": true}}
	case r.Method == http.MethodPut:
		body = b.submit(r)
	default:
		body = b.query(b.batches[path.Base(r.URL.Path)])
	}
	response := httptest.NewRecorder()
	err := json.NewEncoder(response).Encode(body)
	return response.Result(), err
}

// unless returns a result with the correct state, or with the wrong one if the adapter has the bug. The empty state is unknown.
func (b *bulk) unless(bug, correct, wrong string) object {
	if b.bug == bug {
		return object{"state": wrong}
	}
	return object{"state": correct}
}

func (b *bulk) submit(r *http.Request) object {
	id, sent := path.Base(r.URL.Path), &batch{receipt: rand.Text(), at: time.Now()}
	deadline, _ := time.Parse(time.RFC3339, r.Header.Get("Payhub-Deadline"))
	switch {
	case json.NewDecoder(r.Body).Decode(sent) != nil:
		return nil
	case deadline.Before(time.Now()) && b.bug != "ignores the deadline":
		return object{"state": "notSent"}
	case b.batches[id] != nil && b.bug != "pays twice":
		return b.unless("rejects a duplicate", "pending", "rejected")
	case len(sent.Members[0].Description) > 100 && b.bug == "shortens nothing":
		return object{"state": "rejected"}
	}
	b.batches[id] = sent
	switch {
	case sent.Members[0].Party.ID != "lost":
		return b.unless("calls an accepted submission done", "pending", "done")
	case b.bug == "calls a timeout notSent":
		return object{"state": "notSent"}
	}
	return b.unless("rejects on a timeout", "", "rejected")
}

func (b *bulk) query(found *batch) object {
	if found == nil {
		return b.unless("rejects what it does not know", "none", "rejected")
	}
	if found.queries++; found.queries > 1 && b.bug == "forgets a submission" {
		return object{"state": "none"}
	}
	var members []object
	for i, m := range found.Members {
		entry := object{"state": "done"}
		switch party := m.Party.ID; {
		case i >= 100 && b.bug == "reads one page", b.bug == "omits the "+party && time.Since(found.at) < time.Second:
			continue
		case party == "unlisted" && b.bug == "fails as a whole on an unlisted code":
			return nil
		case party == "unlisted":
			entry = b.unless("rejects by default", "pending", "rejected")
		case party == "rejected":
			entry["state"] = "rejected"
		case party == "pending" && time.Since(found.at) < time.Second:
			entry = b.unless("rejects a member in progress", "pending", "rejected")
		}
		entry["reference"], entry["providerReference"] = m.ShortReference, found.receipt+m.ShortReference
		if b.bug == "cuts its references" {
			entry["reference"] = m.ShortReference[:16]
		}
		if b.bug == "names members by their party" {
			entry["reference"] = m.Party.ID
		}
		if b.bug == "drops the cents" {
			m.Amount.Value, _, _ = strings.Cut(m.Amount.Value, ".")
		}
		if b.bug == "reports minor units" {
			m.Amount.Value = strings.ReplaceAll(m.Amount.Value, ".", "")
		}
		if b.bug != "ignores the amount" {
			entry["amount"] = m.Amount
		}
		members = append(members, entry)
	}
	if b.bug == "reads one page, and pays no unlisted member" || b.bug == "cuts its references" {
		return object{"state": "pending", "members": members[:min(len(members), 100)]}
	}
	return object{"state": "done", "members": members}
}

func bulkSubject(t *testing.T, bug string) railtest.Subject {
	client := &http.Client{Transport: &bulk{bug: bug, batches: map[string]*batch{}}}
	adapter, err := railhttp.New(railhttp.Options{URL: "http://adapter.test", HTTP: client})
	if err != nil {
		t.Fatal(err)
	}
	return railtest.Subject{
		Rail: adapter, Remote: true, Amount: amount, Timeout: 10 * time.Second,
		Paid: contract.Party{ID: "paid"}, Rejected: contract.Party{ID: "rejected"}, Pending: contract.Party{ID: "pending"},
		Lost: contract.Party{ID: "lost"}, Unlisted: contract.Party{ID: "unlisted"},
	}
}

func TestTheKitFailsEachBrokenBulkAdapter(t *testing.T) {
	for bug, rules := range map[string][]string{
		"":                                     nil,
		"ignores the deadline":                 {"not sent after its deadline"},
		"pays twice":                           {"a repeated operation is executed once", "copy is dropped"},
		"rejects a duplicate":                  {"a repeated operation is executed once", "concurrent copies", "of the copy is rejected"},
		"shortens nothing":                     {"a full instruction is accepted"},
		"calls an accepted submission done":    {"a pending operation ends", "a submission gives each member its outcome"},
		"calls a timeout notSent":              {"a lost response of the provider"},
		"rejects on a timeout":                 {"a lost response of the provider"},
		"rejects what it does not know":        {"never sent is none", "never sent is not known"},
		"forgets a submission":                 {"stays done", "a submission gives each member its outcome"},
		"reads one page":                       {"a submission of many members"},
		"omits the rejected":                   {"a rejected operation stays rejected"},
		"omits the unlisted":                   {"an unlisted code is unknown"},
		"omits the pending":                    {"a pending operation ends"},
		"fails as a whole on an unlisted code": {"an unlisted code is unknown"},
		"rejects by default":                   {"an unlisted code is unknown"},
		"rejects a member in progress":         {"a pending operation ends"},
		"names members by their party":         {"a submission gives each member its outcome"},
		"ignores the amount":                   {"for another amount is a mismatch"},
		"drops the cents":                      {"moved exactly or rejected: the operation is mismatch (the provider reports 1.00 USD"},
		"reports minor units":                  {"its outcome: member 1, for paid, is mismatch (the provider reports 100.00 USD"},
		"cuts its references":                  {"which is no member's reference", "stays done: the operation is still pending"},

		"reads one page, and pays no unlisted member": {"member 101, for rejected, is still pending", "lists only 100 of 101 members"},
	} {
		synctest.Test(t, func(t *testing.T) {
			subject, failures := bulkSubject(t, bug), ""
			for _, check := range railtest.Checks() {
				if r := check.Run(t.Context(), subject); r.State == railtest.Failed {
					failures += r.Check + ": " + r.Found + "\n"
				}
			}
			isMissed := func(rule string) bool { return !strings.Contains(failures, rule) }
			if slices.ContainsFunc(rules, isMissed) || bug == "" && failures != "" {
				t.Errorf("an adapter that %q must fail %q, and fails:\n%s", bug, rules, failures)
			}
		})
	}
}

func TestASkippedCheckThatGuardsMoneySaysHowToEnableIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		subject := bulkSubject(t, "")
		subject.Lost = contract.Party{}
		var hints []string
		for _, check := range railtest.Checks() {
			if r := check.Run(t.Context(), subject); r.Hint != "" && !strings.Contains(r.Hint, "--provider") {
				hints = append(hints, r.Hint)
			}
		}
		if want := []string{"name a test party with --lost-party", "name a test party with --returned-party"}; !slices.Equal(hints, want) {
			t.Errorf("the hints are %q, want %q", hints, want)
		}
	})
}
