package amstest

import (
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

func playHoldRefused(p *payment) {
	p.alice, p.bob = 1000, 500
	rejected(p.Case, p.deliver(holdOf("t"), p.holds("t", "alice", 1001), nil), ams.CodeInsufficientFunds)
}

func playHold(p *payment) {
	p.alice, p.bob = 800, 500
	p.must(p.deliver(holdOf("t"), p.holds("t", "alice", 200), nil))
	p.must(p.resolve(bookOf("t"), p.books("t", 200)))
}

// playHoldGivenUp releases while the hold may still be on its way.
func playHoldGivenUp(p *payment) {
	p.needs(p.sys().Capabilities().Fences, "Fences")
	p.alice, p.bob = 1000, 500
	held := p.deliver(holdOf("t"), p.holds("t", "alice", 200), func() { p.must(p.resolve(releaseOf("t"), p.releases("t"))) })
	if held.Kind() == ams.KindRejected {
		rejected(p.Case, held, ams.CodeHoldReleased)
	}
	rejected(p.Case, p.resolve(bookOf("t"), p.books("t", 200)), ams.CodeHoldReleased)
}

func playRelease(p *payment) {
	p.alice, p.bob = 1000, 500
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	p.must(p.deliver(releaseOf("t"), p.releases("t"), nil))
}

func playHoldKept(p *payment) {
	p.alice, p.bob, p.held = 800, 500, 50
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	p.must(p.resolve(holdOf("kept"), p.holds("kept", "alice", 50)))
	p.must(p.deliver(bookOf("t"), p.books("t", 200), nil))
}

// playBookUnknown tries a release while the booking is unknown: it must be refused, or nothing of the booking may come.
func playBookUnknown(p *payment) {
	p.alice, p.bob = 800, 500
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	ask, released := p.books("t", 200), false
	next := func() {
		if p.column == Column(FaultCutBefore) && !p.sys().Capabilities().StatusByReference {
			return
		}
		if p.column == Column(FaultLate) || p.column == Column(FaultCutBefore) {
			return // by the contract nobody releases now; the next row does it all the same
		}
		rejected(p.Case, p.resolve(releaseOf("t"), p.releases("t")), ams.CodeHoldBooked)
		released = true
	}
	p.must(p.deliver(bookOf("t"), ask, next))
	if !released {
		rejected(p.Case, p.resolve(releaseOf("t"), p.releases("t")), ams.CodeHoldBooked)
	}
}

// playBookAfterRelease has both on their way at once when the release comes late: whichever was first, the other is refused.
func playBookAfterRelease(p *payment) {
	p.alice, p.bob = 1000, 500
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	var booked ams.Outcome[ams.Receipt]
	asked := false
	next := func() { booked, asked = p.resolve(bookOf("t"), p.books("t", 200)), true }
	released := p.deliver(releaseOf("t"), p.releases("t"), next)
	if !asked {
		next()
	}
	p.oneOf(booked, released)
}

func playReleaseAfterBook(p *payment) {
	p.alice, p.bob = 1000, 500
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	var released ams.Outcome[ams.Receipt]
	asked := false
	next := func() { released, asked = p.resolve(releaseOf("t"), p.releases("t")), true }
	booked := p.deliver(bookOf("t"), p.books("t", 200), next)
	if !asked {
		next()
	}
	p.oneOf(booked, released)
}

// oneOf expects either the booking or the release of transfer t.
func (p *payment) oneOf(booked, released ams.Outcome[ams.Receipt]) {
	p.Helper()
	if booked.Kind() == ams.KindDone {
		p.alice = 800
		rejected(p.Case, released, ams.CodeHoldBooked)
		return
	}
	rejected(p.Case, booked, ams.CodeHoldReleased)
	p.must(released)
}

func playCredit(p *payment) {
	p.alice, p.bob = 1000, 700
	p.must(p.deliver(creditOf("t"), p.credits("t", "bob", 200), nil))
}

func playReverse(p *payment) {
	p.needs(p.sys().Capabilities().Reverse, "Reverse")
	p.alice, p.bob = 1000, 500
	p.must(p.resolve(creditOf("t"), p.credits("t", "bob", 200)))
	p.must(p.deliver(reverseOf("t"), p.reverses("t"), nil))
	rejected(p.Case, p.reverse("other", creditOf("t")), ams.CodeAlreadyReversed)
}

// playRefund pays, and pays back as a transfer of its own.
func playRefund(p *payment) {
	p.alice, p.bob = 1000, 500
	p.must(p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	p.must(p.resolve(bookOf("t"), p.books("t", 200)))
	p.must(p.resolve(creditOf("t"), p.credits("t", "bob", 200)))
	p.must(p.deliver(holdOf("r"), p.holds("r", "bob", 200), nil))
	p.must(p.deliver(creditOf("r"), p.credits("r", "alice", 200), nil))
	p.must(p.deliver(bookOf("r"), p.books("r", 200), nil))
}

func playRestart(p *payment) {
	p.alice, p.bob = 800, 700
	restart := func() { p.Case.restart() }
	p.must(p.deliver(holdOf("t"), p.holds("t", "alice", 200), restart))
	p.must(p.deliver(creditOf("t"), p.credits("t", "bob", 200), restart))
	p.must(p.deliver(bookOf("t"), p.books("t", 200), restart))
}

func playForgotten(p *payment) {
	lister, able := p.subject.System().(ams.HoldLister)
	p.needs(able, "HoldLister")
	probe, _ := lister.HeldBefore(p.ctx, time.Unix(0, 0), 1).Rejection()
	p.needs(probe.Code != ams.CodeUnsupported, "HoldLister")
	p.alice, p.bob = 1000, 500
	placed := done(p.Case, p.resolve(holdOf("t"), p.holds("t", "alice", 200)))
	p.must(p.resolve(holdOf("booked"), p.holds("booked", "alice", 100)))
	p.must(p.resolve(bookOf("booked"), p.books("booked", 100)))
	p.must(p.resolve(creditOf("back"), p.credits("back", "alice", 100)))
	listed := func(before time.Time) []ams.HeldAmount {
		return done(p.Case, lister.HeldBefore(p.ctx, before, 1000))
	}
	if young := listed(placed.At.Add(-48 * time.Hour)); len(young) != 0 {
		p.Fatalf("a hold of %s is listed among those two days older: %+v", placed.At, young)
	}
	old := listed(placed.At.Add(48 * time.Hour))
	if len(old) != 1 || old[0].Reference != holdOf("t") || old[0].Account != "alice" || old[0].Amount != usd(200) {
		p.Fatalf("stale holds are %+v, expected %s of 2.00", old, holdOf("t"))
	}
	p.must(p.deliver(releaseOf("t"), p.releases("t"), nil))
	if left := listed(placed.At.Add(48 * time.Hour)); len(left) != 0 {
		p.Fatalf("after the release %+v is listed", left)
	}
}
