//go:build slow

package badday

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// Each fault is hidden from the judge, to which it looks like a bug of the hub.
var planted = map[count]func(*Day){
	wrongMoney: func(d *Day) { // the bank executes a payout twice
		p, b := d.plan(toBank), d.world.banks[0]
		b.paid["a copy"] = &bankPayout{entry: entry{bank, p.to.account, 100 * p.shillings}}
		d.send(0, p)
	},
	wrongStatus: func(d *Day) {
		d.hub = misreporting{d.hub}
		d.send(0, d.plan(insideAmber))
	},
	needlessFailures: func(d *Day) { // a valid payout is rejected
		p := d.plan(toMPESA)
		p.to.account = "25470000" + fullWallet
		d.send(0, p)
	},
	needlessDoubt: func(d *Day) { // a callback has another amount than the books
		p := d.plan(toMPESA)
		p.to.account = "254700000008"
		d.send(0, p)
	},
	bystanders: func(d *Day) { // M-PESA is paused while MTN is down
		d.inject(sim.Fault{Kind: sim.Refused, Target: "mtn/*"}, 0, 30*second)
		pauseAndPay(d)
		time.Sleep(30 * second)
		must(d.t, d.act("/rails/amber/mpesa/resume", ""))
	},
	shutOut: func(d *Day) {
		d.hub = shedding{d.hub, time.Now().Add(80 * second)}
		d.send(0, d.plan(insideAmber))
	},
	overRefused: func(d *Day) {
		d.hub = shedding{d.hub, time.Now().Add(5 * second)}
		d.send(0, d.plan(insideAmber))
	},
	untested: func(d *Day) { // every place has trouble all day
		d.Traffic(6, second)
		d.Disruption("nothing", func() { time.Sleep(second) })
	},
	stuck: pauseAndPay,
	unexplained: func(d *Day) { // a paybill payment is neither confirmed nor pulled
		for target, kind := range map[string]string{"mpesa/callback": simhub.Lost, "mpesa/other": simhub.Unavailable} {
			_, err := d.world.faults.Add(sim.Fault{Kind: kind, Target: target, Share: 1})
			must(d.t, err)
		}
		d.send(0, d.plan(way{paybill, mpesa, Amber}))
	},
}

func pauseAndPay(d *Day) {
	must(d.t, d.act("/rails/amber/mpesa/pause", ""))
	d.payroll(toMPESA, 1, 11*second)
}

// misreporting is a hub whose APIs report committed payments as aborted.
type misreporting struct{ Hub }

func (m misreporting) Do(as string, r *http.Request) (*http.Response, error) {
	response, err := m.Hub.Do(as, r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(body, []byte(committed), []byte(aborted))))
	return response, err
}

func respond(status int, body string) *http.Response {
	return &http.Response{StatusCode: status, Header: http.Header{"Retry-After": {"1"}}, Body: io.NopCloser(strings.NewReader(body))}
}

// shedding is a hub that refuses new payments until a time.
type shedding struct {
	Hub
	until time.Time
}

func (s shedding) Do(as string, r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPost && time.Now().Before(s.until) {
		return respond(http.StatusTooManyRequests, ""), nil
	}
	return s.Hub.Do(as, r)
}

// foreseeing is a hub that shows MTN as down before it has called it, and so accepts payments for it.
type foreseeing struct{ Hub }

func (f foreseeing) Do(as string, r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/api/v1/places" {
		return respond(http.StatusOK, `{"items":[{"rail":"mtn","state":"down","lastErrorAt":"`+time.Now().Format(time.RFC3339Nano)+`"}]}`), nil
	}
	return f.Hub.Do(as, r)
}

func TestACollectionThatWasAcceptedInAKnownOutageIsCounted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, _ := begin(t, 1)
		d.hub = foreseeing{d.hub}
		d.inject(sim.Fault{Kind: sim.Refused, Target: "mtn/*"}, 0, minute)
		d.stream(way{prompt, mtn, Amber}, 2, 7*second, 0)
		if score := d.End(); len(score.findings[needlessFailures]) != 1 {
			t.Errorf("the score is %v; want one trial and one needless failure", score)
		}
	})
}

func TestAPlantedFaultRaisesItsCount(t *testing.T) {
	for _, c := range counts {
		hubtest.Run(t, string(c), func(t *testing.T) {
			d, _ := begin(t, 1)
			d.timeout = 30 * second
			planted[c](d)
			if score := d.End().checkShares(); len(score.findings[c]) != 1 {
				t.Errorf("the score is %v; want %s 1\n%v", score, c, score.findings)
			}
		})
	}
}

func TestARowThatNothingExplainsIsCountedAtTheClose(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, _ := begin(t, 1)
		d.Traffic(len(ways), second)
		score := d.End()
		d.timeout = second
		d.world.banks[0].paid["made in the portal"] = &bankPayout{entry: entry{bank, "254700000000", 900_00}}
		if found := d.CloseBooks(score).findings[unexplained]; len(found) != 2 {
			t.Errorf("got %q, want the row's break and the bank's position", found)
		}
	})
}
