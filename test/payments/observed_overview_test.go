//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheOverviewHasExactTotalsAndFollowsALateSuccess(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		const most = "92233720368547758.07" // twice this overflows an int64 of cents
		late := p.Begin("late", strings.Replace(dev.TransferBody("0.20", "USD"), dev.Payee, "27719999999", 1))
		for i, a := range [][2]string{{"0.10", "USD"}, {most, "USD"}, {most, "USD"}, {"7", "JPY"}} {
			p.AwaitEnd(p.Begin(fmt.Sprint(i), dev.TransferBody(a[0], a[1])))
		}
		p.AwaitEnd(late)
		expect := func(period, want string) {
			t.Helper()
			testkit.Contains(t, want, func() string {
				var o struct{ Volumes ops.Volumes }
				p.Ask(http.MethodGet, "/api/v1/overview?period="+period, "").JSON(t, &o)
				var committed int64
				for _, point := range o.Volumes.Points {
					committed += point.Committed
				}
				return fmt.Sprint(len(o.Volumes.Points), committed, o.Volumes.Total.Currencies, " ", o.Volumes.Total.SuccessRate)
			})
		}
		expect("1h", "12 1 [{JPY {0 0} {1 7}} {USD {1 0.10} {3 184467440737095516.34}}] 0.2000")
		message := lateSuccess(t, p, late)
		p.Await(late, func(now dev.Transfer) bool { return now.Code() == "IN_DOUBT" })
		atDesk(t, p, message, "compensate")
		expect("30d", "30 2 [{JPY {0 0} {1 7}} {USD {2 0.30} {2 184467440737095516.14}}] 0.4000")
		if a := p.Ask(http.MethodGet, "/api/v1/overview?period=2h", ""); a.Status != http.StatusBadRequest || !strings.Contains(a.Body, "1h, 24h, 7d or 30d") {
			t.Errorf("an unknown period: %d %s", a.Status, a.Body)
		}
	})
}
