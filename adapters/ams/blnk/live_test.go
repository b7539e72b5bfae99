package blnk_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/blnkdouble"
)

// The same kit against a Blnk that is really there, when BLNK_URL names it (BLNK_KEY, its key). It makes identities and balances.
func TestARealBlnkKeepsTheContract(t *testing.T) {
	if os.Getenv("BLNK_URL") == "" {
		t.Skip("BLNK_URL names no Blnk to run the kit on; its double was tested alone")
	}
	t.Cleanup(http.DefaultTransport.(*http.Transport).CloseIdleConnections)
	amstest.Run(t, newLive)
}

// What runs on a real one is tried on a double.
func TestTheKitForARealBlnkWorks(t *testing.T) {
	double := blnkdouble.New(time.Now)
	server := httptest.NewServer(double)
	defer server.Close()
	t.Setenv("BLNK_URL", server.URL)
	for _, rule := range amstest.Rules() {
		if rule.Name != amstest.RandomRule().Name { // hundreds of histories, which grow slow in one small double
			t.Run(rule.Name, func(t *testing.T) { rule.Run(t, newLive) })
		}
	}
	for _, row := range amstest.Matrix() {
		t.Run(row.Name, func(t *testing.T) { row.Rules()[0].Run(t, newLive) })
	}
	http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	if err := double.Check(); err != nil {
		t.Error(err)
	}
}

// live is a Blnk that gives accounts names of its own: ids has them.
type live struct {
	amstest.Renamed
	network amstest.Network
	notes   *guard.Memory
	ids     map[ams.Account]ams.Account
}

func newLive() (amstest.Subject, error) {
	l := &live{notes: guard.NewMemory(), ids: map[ams.Account]ams.Account{}}
	l.Prefix = rand.Text()[:8] + "-"
	return l, l.Restart()
}

func (l *live) System() ams.System { return l.Renamed }

func (l *live) Network() *amstest.Network { return &l.network }

func (l *live) Restart() error {
	changes := func(r *http.Request) bool { return !strings.HasSuffix(r.URL.Path, "/filter") }
	system, err := blnk.New(blnk.Options{
		URL: os.Getenv("BLNK_URL"), Key: os.Getenv("BLNK_KEY"), Notes: l.notes, Clearing: "@clearing-" + l.Prefix,
		HTTP: &http.Client{Transport: l.network.Around(http.DefaultTransport, changes)},
	})
	l.Renamed.System = ids{Guard: system, names: l.ids}
	return err
}

func (l *live) call(path string, body map[string]any) (answer map[string]any, err error) {
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(context.Background(), http.MethodPost, os.Getenv("BLNK_URL")+path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("X-Blnk-Key", os.Getenv("BLNK_KEY"))
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = got.Body.Close() }()
	text, err = io.ReadAll(got.Body)
	if err != nil || got.StatusCode != http.StatusCreated {
		return nil, errors.Join(err, fmt.Errorf("%s: %d %s", path, got.StatusCode, text))
	}
	return answer, json.Unmarshal(text, &answer)
}

func (l *live) OpenAccount(account ams.Account, holder string, opening money.Amount, alias ams.PartyID) error {
	first, last, _ := strings.Cut(holder, " ")
	person, err := l.call("/identities", map[string]any{"identity_type": "individual", "first_name": first, "last_name": last, "phone_number": l.Alias(alias).Identifier})
	if err != nil {
		return err
	}
	made, err := l.call("/balances", map[string]any{"ledger_id": "general_ledger_id", "identity_id": person["identity_id"], "currency": opening.Currency})
	if err != nil {
		return err
	}
	id, _ := made["balance_id"].(string)
	l.ids[l.Account(account)] = ams.Account(id)
	if opening.Minor > 0 {
		_, err = l.call("/transactions", map[string]any{
			"precise_amount": opening.Minor, "precision": 100, "reference": l.Prefix + "opening-" + string(account), "source": "@world-" + l.Prefix, "destination": id,
			"currency": opening.Currency, "description": "opening", "allow_overdraft": true, "skip_queue": true,
		})
	}
	return err
}

func (l *live) SetStanding(ams.Account, ams.Standing) error { return errors.ErrUnsupported }

func (l *live) Advance(time.Duration) error { return errors.ErrUnsupported }

func (l *live) Totals() ([]money.Amount, error) { return nil, nil }

func (l *live) Close() error { return nil }
