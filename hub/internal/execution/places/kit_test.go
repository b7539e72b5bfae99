package places_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/gsma"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/connectors/rail/mtn"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/sim/mtnsim"
)

func phone(ending string) contract.Party {
	return contract.Party{Type: "MSISDN", ID: "25470000" + ending}
}

func serve(t *testing.T, handler http.Handler) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// passesKit runs each check in parallel on a rail of its own. skips are parts of the names of the checks that cannot apply.
func passesKit(t *testing.T, open func(*testing.T, *railtest.Subject, *http.Client) (rail.Rail, error), skips ...string) {
	// No simulator has these.
	skips = append(skips, "bank code", "quoted charge", "pushed result", "a return is", "payer's action", "a cancellation", "a submission")
	skips = append(skips, "in bulk", "a changed copy")
	var checks sync.WaitGroup // they mostly wait, so t.Parallel would run too few at once
	defer checks.Wait()
	for _, check := range railtest.Checks() {
		run := func(t *testing.T) {
			s := railtest.Subject{
				Amount: money.Amount{Minor: 1000, Currency: "KES"}, Hub: &railtest.Hub{}, Timeout: 2 * time.Minute,
				Paid: phone("0000"), Rejected: phone("0002"), Pending: phone("0003"), Lost: phone("0004"), Unlisted: phone("0005"),
			}
			s.Hub.Address = serve(t, s.Hub)
			proxies := railtest.Proxies{Provider: &railtest.Proxy{}, Unit: "major"}
			var err error
			client := &http.Client{Transport: proxies.Provider}
			if strings.Contains(check.Name, "own timeout") { // The check lasts until the rail gives up.
				client.Timeout = 3 * time.Second
			}
			if s.Rail, err = open(t, &s, client); err != nil {
				t.Fatal(err)
			}
			want := railtest.Passed
			if slices.ContainsFunc(skips, func(part string) bool { return strings.Contains(check.Name, part) }) {
				want = railtest.Skipped
			}
			if r := check.RunThrough(t.Context(), s, proxies); r.State != want {
				t.Errorf("%s, want %s: %s", r.State, want, r.Found)
			}
		}
		checks.Go(func() { t.Run(check.Name, run) })
	}
}

func TestMPESAPassesTheKit(t *testing.T) {
	passesKit(t, func(t *testing.T, s *railtest.Subject, client *http.Client) (rail.Rail, error) {
		provider := darajasim.New(1_000_000)
		t.Cleanup(provider.Close)
		s.Notify = func(context.Context) (bool, error) {
			const confirmation = `{"TransID":"RKTQDM7W6S","TransAmount":"10.00","BillRefNumber":" a1","MSISDN":"2547 ***** 149"}`
			response, err := http.Post(s.Hub.EventsURL()+"/confirmation", "application/json", strings.NewReader(confirmation))
			if err != nil {
				return false, err
			}
			return response.StatusCode == http.StatusOK, response.Body.Close()
		}
		return mpesa.New(mpesa.Settings{
			URL: serve(t, provider), ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "600000", Passkey: "p", Initiator: "i",
			SecurityCredential: "c", C2B: true, Sources: []string{"127.0.0.0/8"},
		}, client)
	}, "executed once", "never sent", "can be paid is found", "lookup", "statement", "in the provider's response")
}

func TestMTNPassesTheKit(t *testing.T) {
	passesKit(t, func(t *testing.T, _ *railtest.Subject, client *http.Client) (rail.Rail, error) {
		provider := mtnsim.New(money.Amount{Minor: 1_000_000, Currency: "KES"})
		t.Cleanup(provider.Close)
		c := mtn.Credentials{SubscriptionKey: "s", APIUser: "u", APIKey: "k"}
		settings := mtn.Settings{URL: serve(t, provider), Environment: "sandbox", Collection: c, Disbursement: c, NameLookup: true}
		return mtn.New(settings, client)
	}, "incoming", "statement")
}

func TestGSMAPassesTheKit(t *testing.T) {
	faults := map[string]gsmasim.Fault{"0002": gsmasim.FailsLater, "0003": gsmasim.Pending, "0004": gsmasim.AnswerLost, "0005": gsmasim.Broken}
	passesKit(t, func(t *testing.T, s *railtest.Subject, client *http.Client) (rail.Rail, error) {
		provider := gsmasim.New(gsmasim.Told(func(r *http.Request) (gsmasim.Fault, time.Duration) {
			return faults[r.Header.Get("X-Ending")], 300 * time.Millisecond
		}))
		t.Cleanup(provider.Close)
		for _, id := range []string{"float", s.Paid.ID, s.Pending.ID, s.Lost.ID} {
			provider.Open(id, money.Amount{Currency: "KES"})
		}
		byPhone := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var body json.RawMessage
			if json.NewDecoder(r.Body).Decode(&body) == nil {
				_, rest, _ := strings.Cut(string(body), `"25470000`)
				r.Header.Set("X-Ending", rest[:4])
				r.Body = io.NopCloser(strings.NewReader(string(body)))
			}
			provider.ServeHTTP(w, r)
		})
		return gsma.New(gsma.Settings{URL: serve(t, byPhone), Account: "float", Statement: true}, client)
	}, "incoming")
}
