//go:build integration || slow

package histories

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

const restoreOptions = "lose=||end|store meanwhile=|reports|repeats|all"

var machineActions = []action{
	{verb: "freeze", weight: 1, options: "account=ann|shop", onWorld: setStanding(frozen)},
	{verb: "close", weight: 1, options: "account=shop|bob|cat for=|good", onWorld: setStanding(closed)},
	{verb: "spend", weight: 5, options: "account=shop|shop|bob|ann keep=0|0|5", onWorld: (*world).spend},
	{
		verb: "earn", weight: 2, options: "amount=5|200", onWorld: (*world).earn,
		fitsWorld: func(w *world) bool { return len(w.cores[green].withdrawn) > 0 },
	},
	{
		verb: "pause-rail", weight: 1, onWorld: func(w *world, _ step) { w.setPause(true) },
		fitsWorld: func(w *world) bool { return !w.rail.paused },
	},
	{
		verb: "resume-rail", weight: 8, options: railResponses, onWorld: func(w *world, _ step) { w.setPause(false) },
		fitsWorld: func(w *world) bool { return w.rail.paused },
	},
	{verb: "stall", weight: 1, onWorld: func(w *world, _ step) { w.cores[green].with(func() { w.cores[green].stalls = true }) }},
	{
		verb: "reopen", weight: 4, onWorld: func(w *world, _ step) { w.reopenAccounts() },
		fitsWorld: func(w *world) bool {
			c := w.cores[green]
			return c.stalls || c.standings["ann"] != open || c.standings["shop"] != open && !w.closedForGood["shop"]
		},
	},
	{
		verb: "move-alias", weight: 1, onWorld: (*world).moveAlias,
		fitsWorld: func(w *world) bool { return w.phones["ann"] == firstPhones["ann"] },
	},
	{verb: "lose-response", weight: 1, onWorld: func(w *world, _ step) {
		w.cores[green].with(func() { w.cores[green].losesResponse = true })
	}},
	{verb: "change-fee", weight: 1, options: "to=0|1", onWorld: func(w *world, s step) {
		w.hub.setFee("tariff", parseCents(s.options["to"]))
	}},
	{verb: "minute-passes", weight: 1, options: railResponses, onWorld: func(*world, step) { time.Sleep(time.Minute) }},
	{verb: "days-pass", weight: 1, options: "days=1|3", fitsWorld: isYoung, onWorld: func(w *world, s step) {
		days, err := strconv.Atoi(s.options["days"])
		must(err)
		w.passDays(days)
	}},
	{
		verb: "retention-passes", weight: 1, onWorld: (*world).passRetention,
		fitsWorld: func(w *world) bool { return isYoung(w) && w.isQuiet() },
	},
	{verb: "restart", weight: 1, onWorld: func(w *world, _ step) { w.restart(func() {}) }},
	{
		verb: "add-partition", weight: 10, onWorld: (*world).addPartition,
		fitsWorld: func(w *world) bool { return w.hub.gossip != "" && !w.isScaled },
	},
	{verb: "crash", weight: 1, onWorld: func(w *world, _ step) { w.hub.crash() }},
	{verb: "backup", weight: 2, fitsWorld: func(w *world) bool { return !w.canRestore }, onWorld: (*world).backUp},
	{
		verb: "restore", weight: 3, options: restoreOptions, onWorld: (*world).restore,
		fitsWorld: func(w *world) bool { return w.canRestore },
	},
	{
		verb: "rename-rail", weight: 1, onWorld: (*world).rename,
		fitsWorld: func(w *world) bool {
			return w.rail.id == firstRail && !w.rail.paused && w.isQuiet()
		},
	},
}

// isYoung bounds the days of a history, because the judge reconciles each of them.
func isYoung(w *world) bool { return len(w.days) < 3 }

// isQuiet reports whether nothing is under way. The guide forbids renaming a rail that has open payments.
func (w *world) isQuiet() bool {
	if w.played[len(w.played)-1].isHurried() || len(w.rail.lateRows()) > 0 || slices.ContainsFunc(w.agreements, (*agreement).isRunning) {
		return false
	}
	isWaiting := func(it *item) bool { return it.status == "NOT_STARTED" && !it.batch.cancelled }
	return !slices.ContainsFunc(w.payments, func(p *payment) bool { return !p.final() }) &&
		!slices.ContainsFunc(w.rail.operations, func(o *operation) bool { return o.isOpen() || o.unreported }) &&
		!slices.ContainsFunc(w.items, isWaiting)
}

func setStanding(standing string) func(*world, step) {
	return func(w *world, s step) {
		account := s.options["account"]
		if c := w.cores[tenantOf(account)]; !w.closedForGood[account] {
			c.with(func() { c.standings[account] = standing })
			w.closedForGood[account] = s.options["for"] == "good" && tenantOf(account) == green
		}
	}
}

// spend has a customer take out its money in cash.
func (w *world) spend(s step) {
	c, account := w.cores[green], s.options["account"]
	c.with(func() { c.withdrawn[account] += max(c.available(account)-parseCents(s.options["keep"]), 0) })
}

// earn has each customer who has spent its money bring some cash.
func (w *world) earn(s step) {
	c := w.cores[green]
	c.with(func() {
		for account := range c.withdrawn {
			c.withdrawn[account] -= parseCents(s.options["amount"])
		}
	})
}

func (w *world) setPause(paused bool) {
	verb := map[bool]string{true: "/pause", false: "/resume"}[paused]
	w.hub.act("/rails/"+green+"/"+w.rail.id+verb, object{})
	w.rail.paused = paused
}

func (w *world) reopenAccounts() {
	for _, c := range w.cores {
		c.with(func() {
			c.stalls = false
			for account := range c.standings {
				if !w.closedForGood[account] {
					c.standings[account] = open
				}
			}
		})
	}
}

// moveAlias gives Ann's number to Bob. Ann orders her later payments with a new one.
func (w *world) moveAlias(step) {
	const newPhone = "27710000009"
	c := w.cores[green]
	c.with(func() { c.aliases[w.phones["ann"]], c.aliases[newPhone] = "bob", "ann" })
	w.phones["ann"] = newPhone
	for _, it := range w.items {
		if hasScheme(w) && w.scheme.refunds[it.id] != nil && w.paymentOf(it).ID == "" { // It goes to whoever has the number by then.
			it.money.mayCredit["bob"] = true
		}
	}
}

func (w *world) restart(meanwhile func()) {
	w.hub.stop()
	meanwhile()
	w.hub.start()
}

// passDays stops the hub meanwhile, because a running one would poll through the night.
func (w *world) passDays(days int) {
	w.restart(func() { time.Sleep(time.Duration(days) * 24 * time.Hour) })
	w.days = append(w.days, today())
	for _, m := range w.rail.lateRows() {
		m.day = today()
	}
}

// retention is the default of engine.idempotency.retention.
const retention = 90 * 24 * time.Hour

func (w *world) passRetention(step) {
	w.reverseWrongBookings()
	w.endWaits()
	w.passDays(91)
	w.era, w.expired = w.era+1, w.payments
	w.canRestore = false    // the store keeps a savepoint for 14 days
	time.Sleep(time.Minute) // the engine deletes what has expired
}

func (w *world) addPartition(step) {
	w.hub.run(admin, "cluster", "scale", "--partitions", "2", "--management-address", w.hub.addresses.Management)
	w.isScaled, w.canRestore = true, false // A restore then has a backup of both partitions.
}

func (w *world) backUp(step) {
	w.backups++
	w.hub.run(admin, "backup", "create", "--backup", strconv.Itoa(w.backups), "--management-address", w.hub.addresses.Management)
	w.canRestore, w.archive.atBackup = true, len(w.archiveSegments())
}

// archiveState tracks the loss of segments that a backup covers. The engine needs none of them, but a rebuild of the store does.
type archiveState struct {
	// atBackup counts the segments at the latest backup.
	atBackup int
	hasGap   bool
}

// restore follows the guide. With the archive that init turns on, the option lose names what else is gone:
// the archive's end, the operations store, or both. Both lose acknowledged payments, so only scripts use that.
// The option meanwhile names what arrives before the recovery.
func (w *world) restore(s step) {
	w.observe() // The last two seconds may reach neither the archive nor the store.
	w.noteLostFlows()
	if w.isInit() {
		w.restart(func() { w.replayArchive(s.options["lose"]) })
	} else {
		w.restart(w.restoreBackup)
	}
	switch s.options["meanwhile"] {
	case "reports":
		w.repeatReports()
	case "repeats":
		w.repeatOrders()
	case "all": // and the recovery comes only after the deadlines of the restored work
		w.repeatOrders()
		w.repeatReports()
		time.Sleep(2 * time.Minute)
	}
	if problem := w.hub.act("/recovery", object{}); problem != "" {
		stop("the recovery fails: %s", problem)
	}
	w.canRestore = false
	w.restores++
	clear(w.uploaded)
	time.Sleep(5 * time.Second) // the recreated payments settle
}

// repeatReports has the rail send all its notifications, outcomes and returns again.
func (w *world) repeatReports() {
	for _, it := range w.items {
		m := w.movementOf(it)
		if m == nil {
			continue
		}
		if m.operation != nil {
			w.report(m.operation, m.report(), "push")
		}
		if m.notified || m.operation == nil {
			w.notify(it, step{})
		}
		for _, back := range w.rail.returnsOf(m) {
			w.report(m.operation, back.report(), "push")
		}
	}
	time.Sleep(2 * time.Second)
}

// repeatOrders has the callers send their accepted orders again, under the same keys.
func (w *world) repeatOrders() {
	w.hub.awaitsRecovery = true
	defer func() { w.hub.awaitsRecovery = false }()
	for _, it := range w.items {
		if it.order != nil && it.id != "" && it.order.era == w.era {
			w.submit(it)
		}
	}
	for _, b := range w.batches {
		if b.order != nil && b.era == w.era {
			w.repeatBatch(b, step{})
		}
	}
	w.repeatOpenings()
	time.Sleep(2 * time.Second)
}

func (w *world) archiveSegments() []string {
	segments, err := filepath.Glob(w.hub.path("backups/archive/1/*/*/*"))
	must(err)
	return segments
}

func (w *world) replayArchive(lose string) {
	h := w.hub
	if lose == "store" && w.archive.hasGap { // No store can be rebuilt from it.
		lose = ""
	}
	if lose == "store" || lose == "both" {
		for _, file := range []string{"operations.db", "operations.db-wal", "operations.db-shm"} {
			must(os.RemoveAll(filepath.Join(h.data, file)))
		}
	}
	replay := []string{"backup", "replay", "--from", h.path("backups"), "--public-key", h.run("", "audit", "key", "--data", h.data)}
	if lose == "end" || lose == "both" {
		segments := w.archiveSegments()
		kept := max(len(segments)-4, 0)
		if lose == "both" {
			kept = w.further.archived
		}
		w.archive.hasGap = w.archive.hasGap || kept <= w.archive.atBackup
		for _, segment := range segments[kept:] {
			must(os.Remove(segment))
		}
		replay = append(replay, "--accept-loss")
	}
	h.run("", append(replay, "--store", filepath.Join(h.data, "operations.db"))...)
	h.run("", "backup", "restore", "--from", h.path("backups"), "--data", h.data, "--replace")
	w.backups++ // The replay has taken a number.
}

func (w *world) restoreBackup() {
	h := w.hub
	from := []string{"--from", h.path("backups"), "--backup", strconv.Itoa(w.backups)}
	old := h.data
	h.data = h.path(fmt.Sprint("data-", w.backups))
	h.run("", append([]string{"backup", "restore", "--data", h.data, "--old-data", old}, from...)...)
	for _, file := range []string{"operations.db", "operations.db-wal"} {
		if err := os.Rename(filepath.Join(old, file), filepath.Join(h.data, file)); !errors.Is(err, fs.ErrNotExist) {
			must(err)
		}
	}
	store := filepath.Join(h.data, "operations.db")
	h.run("", append([]string{"operations", "rewind", "--without-stream", "--store", store}, from...)...)
}

// rename gives the rail another id. The operator first books its statements, which the new id does not cover.
func (w *world) rename(step) {
	w.reverseWrongBookings()
	if w.needsStatements() {
		w.awaitNewStatements()
		for _, day := range w.days {
			w.uploaded[w.rail.id+day] = "none" // A quiet day needs its statement too, because none will follow.
		}
	}
	w.reconcile()
	for w.takeTurn(atOnce, "doubts", "breaks") {
		w.finishPayments()
		w.reconcile()
	}
	w.restart(func() { w.rail.id = "apex" })
	w.canRestore, w.statements = false, nil // they have the old id
}
