//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	bankHasIt    = `{"state":"pending"}`
	bankPaid     = `{"state":"done"}`
	bankRefuses  = `{"state":"rejected","code":"OTHER","reason":"the file is invalid"}`
	bankIsShort  = `{"state":"rejected","halted":true,"scope":"amount","reason":"the account is short"}`
	bankHadIt    = `{"state":"rejected","duplicate":true}`
	bankNotReady = `{"state":"notSent","reason":"the line is down"}`
)

// bankCopy is a PUT of a submission.
type bankCopy struct {
	id, body      string
	ExecutionDate string
	Members       []struct{ Reference string }
}

// fileBank is an adapter that takes submissions. It responds with the texts that the test has set.
type fileBank struct {
	mu                sync.Mutex
	rules             string
	onSubmit, onQuery string
	copies            []bankCopy
}

func (b *fileBank) respond(onSubmit, onQuery string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.onSubmit, b.onQuery = onSubmit, onQuery
}

func (b *fileBank) seen() []bankCopy {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.copies)
}

func (b *fileBank) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	response := b.onQuery
	id, isSubmission := strings.CutPrefix(r.URL.Path, "/submissions/")
	switch {
	case r.URL.Path == "/capabilities":
		response = `{"operations":["payout"],"submissions":{` + b.rules + `}}`
	case !isSubmission:
		b.copies = append(b.copies, bankCopy{id: "a single request: " + r.Method + " " + r.URL.Path})
	case r.Method == http.MethodPut:
		body, _ := io.ReadAll(r.Body)
		c := bankCopy{id: id, body: string(body)}
		if response = b.onSubmit; json.Unmarshal(body, &c) == nil && response != bankNotReady {
			b.copies = append(b.copies, c)
		}
	}
	if response == lost {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprint(w, response)
}

// bankHub is a hub whose rail acme takes submissions.
type bankHub struct {
	v1Client
	bank    *fileBank
	tenants string
}

func startFileBank(t *testing.T, rules, settings string, args ...string) bankHub {
	bank := &fileBank{rules: rules, onSubmit: bankHasIt, onQuery: bankHasIt}
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q, incomingKeys: [%q]%s}]}, bluebank]",
		hubtest.NewServer(t, bank).URL, incomingKey, settings)
	green, _ := v1Clients(startDev(t, append(args, "--hub.tenants", tenants)...))
	return bankHub{green, bank, tenants}
}

// pay orders a payout of 1.00, and returns its path below /v1.
func (b bankHub) pay() string {
	return "/payments/" + b.payment(createPayment, v1Order(greenParty, walletParty, "1", "")).ID
}

// awaitSubmission waits until the newest submission is in a state, and returns its id.
func (b bankHub) awaitSubmission(state string) string {
	b.t.Helper()
	var list struct{ Items []struct{ ID, State string } }
	for range 400 {
		if b.Ask(http.MethodGet, "/api/v1/submissions", "").JSON(b.t, &list); len(list.Items) > 0 && list.Items[0].State == state {
			time.Sleep(2 * time.Second) // the members learn of it
			return list.Items[0].ID
		}
		time.Sleep(3 * time.Second)
	}
	b.t.Fatalf("no submission is %s: %+v\n%s", state, list.Items, b.Log())
	return ""
}

func onAcme(args ...string) []string {
	return append(append([]string{"submission"}, args...), "--tenant", "greenbank", "--rail", "acme")
}

func (b bankHub) operate(args ...string) string {
	b.t.Helper()
	return b.run(append(onAcme(args...), "--reason", "test")...)
}

// sealNow spares a test the minute of the gathering.
func (b bankHub) sealNow() string {
	id := b.awaitSubmission("GATHERING")
	b.operate("seal", id)
	time.Sleep(time.Second)
	return id
}

// expectCopies compares the sizes of the requests that the bank has got.
func (b bankHub) expectCopies(sizes ...int) []bankCopy {
	b.t.Helper()
	var got []int
	copies := b.bank.seen()
	for _, c := range copies {
		got = append(got, len(c.Members))
	}
	if !slices.Equal(got, sizes) {
		b.t.Fatalf("the bank has got copies with %v members, want %v: %+v", got, sizes, copies)
	}
	return copies
}

func (b bankHub) expectDenied(want string, args ...string) {
	b.t.Helper()
	if code, out, errs := b.Command(args...); code == 0 || !strings.Contains(out+errs, want) {
		b.t.Errorf("%v gives %d %s%s, want %q", args, code, out, errs, want)
	}
}
