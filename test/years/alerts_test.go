//go:build slow

package years

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/alerttest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// scraper plays Prometheus for a site.
type scraper struct {
	site      *site
	recording *alerttest.Recording
	next      time.Time
	// traffic runs before each scrape, unless it is nil.
	traffic func()
}

func (s *site) scrape() *scraper {
	rules := filepath.Join(dev.Root(), "deploy/prometheus/payhub.rules.yml")
	return &scraper{site: s, recording: alerttest.Start(s.t, rules, time.Now()), next: time.Now()}
}

// expectAfter scrapes for some time, at whose end exactly these alerts must fire.
func (p *scraper) expectAfter(d time.Duration, alerts ...string) {
	for end := time.Now().Add(d); !p.next.After(end); p.next = p.next.Add(alerttest.Interval) {
		if p.traffic != nil {
			p.traffic()
		}
		time.Sleep(time.Until(p.next))
		p.recording.Add(p.site.metrics())
	}
	p.recording.Expect(alerts...)
}

// A restored hub responds with 503 until its recovery.
func TestAFailingAPIAlertsOnlyDuringItsOutage(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		s.run(admin, "backup create")
		outage := func(d time.Duration, alerts ...string) *scraper {
			s.stop()
			s.restoreEngine()
			prometheus := s.scrape()
			prometheus.traffic = func() {
				for range 3 {
					s.expectRefusal("recover", client, "transfer create --tenant greenbank --payee-fsp bluebank --amount 1 --currency USD",
						"--payer", s.payer, "--payee", s.payee)
				}
			}
			prometheus.expectAfter(d, alerts...)
			return prometheus
		}
		prometheus := outage(45 * time.Second)
		s.act("backup recover")
		prometheus.traffic = func() { s.order("payment-0") }
		for range 6 {
			prometheus.expectAfter(time.Minute)
		}
		outage(90*time.Second, "PaymentAPIFails")
	})
}

func TestAFullStoreAlerts(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	hubtest.Test(t, func(t *testing.T) {
		b := startBucket(t)
		s := newSite(t, b.address)
		s.open()
		s.run(admin, "backup create")
		b.set(full)
		s.pass(27 * time.Hour)
		s.pay()
		prometheus := s.scrape()
		prometheus.expectAfter(4*time.Minute, "ArchiveBehind")
		prometheus.expectAfter(14*time.Minute,
			"ArchiveBehind", "ExporterFails", "ExporterBehind", "RestoreUnverified", "BackupOld", "PeriodicJobOverdue")
		b.set(works)
		prometheus.expectAfter(4 * time.Minute)
	})
}
