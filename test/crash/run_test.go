//go:build (integration || slow) && linux && amd64

package crash

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/sim/chaos/history"
	"github.com/payhub/payhub/internal/sim/chaos/work"
	"github.com/payhub/payhub/test/executable"
)

// run is one crash test: lives of one program on one folder, under load.
type run struct {
	t       *testing.T
	dice    *rand.Rand
	binary  string
	anatomy *anatomy
	folder  string
	address work.Address // stays the same over all lives
	history *history.Journal
	doors   *work.Doors
	load    *work.Load
	program *executable.Process
	killed  map[phase]int // kills by phase; one may have hit several
	restart []time.Duration
}

func newRun(t *testing.T, seed uint64) *run {
	r := &run{t: t, dice: rand.New(rand.NewPCG(seed, 0)), binary: executable.Path(t), folder: workFolder(t), killed: map[phase]int{}}
	var err error
	r.anatomy, err = dissect(r.binary)
	r.must(err)
	r.history, err = history.Create(filepath.Join(r.folder, "record.jsonl"))
	r.must(err)
	for _, address := range []*string{&r.address.GRPC, &r.address.HTTP} {
		*address, err = freeport.Address("127.0.0.1")
		r.must(err)
	}
	r.doors, err = work.Open([]work.Address{r.address}, r.history)
	r.must(err)
	t.Cleanup(func() { r.must(r.doors.Close()) })
	return r
}

func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// plan is what a life is for.
type plan struct {
	// flush and snapshot are the intervals of the state.
	flush, snapshot time.Duration
	// target is the phase to kill in; "" is a random moment, starting before it serves.
	target phase
	// faults are set in this life.
	faults []sim.Fault
}

// draw makes the plan of the n-th life. Each target has its turn; every third life has faults, also over several lives.
func (r *run) draw(n int) plan {
	p := plan{flush: 200 * time.Millisecond, snapshot: 2 * time.Second}
	turns := []phase{"", logCommit, snapshot, "", stateFlush, ledgerCommit, segmentMade, "", memtableWrite, logTruncation, storeWrite, starting}
	p.target = turns[n%len(turns)]
	switch p.target {
	case snapshot, memtableWrite, logTruncation:
		p.snapshot = 300 * time.Millisecond
	case stateFlush:
		p.flush = 20 * time.Millisecond
	}
	if n%4 == 1 || n%4 == 2 {
		p.faults = drawFaults(r.dice)
	}
	return p
}

// life starts the program, kills it, and checks that its books are balanced at that moment.
func (r *run) life(n int) {
	p := r.draw(n)
	r.begin(p)
	hit := r.aim(p.target)
	r.history.Write(history.Note{What: history.Fault, Detail: fmt.Sprint("kill in ", hit)})
	r.end(os.Kill, -1)
	for _, h := range hit {
		r.killed[h]++
	}
	r.t.Logf("kill %d: %v (aimed at %q, %d faults)", n+1, hit, p.target, len(p.faults))
	for _, tenant := range []string{bank.PayerTenant, bank.PayeeTenant} {
		books.Conserved(tenant, r.books(tenant), r.t.Fatalf)
	}
}

// begin starts the program. Unless it is to be killed while it starts, begin waits for it and repeats some earlier requests.
func (r *run) begin(p plan) {
	c := executable.Command(r.binary, executable.Dev(
		"--data", filepath.Join(r.folder, "data"), "--grpc-listen", r.address.GRPC, "--http-listen", r.address.HTTP,
		"--engine.flush.interval", p.flush.String(), "--engine.snapshot.interval", p.snapshot.String())...)
	if p.target == starting {
		r.program = executable.Launch(r.t, c)
		return
	}
	began := time.Now()
	r.program = executable.Start(r.t, c)
	r.restart = append(r.restart, time.Since(began).Round(time.Millisecond))
	r.history.Write(history.Note{What: history.Healed})
	r.load.Repeat(r.dice, 3)
	faults, err := json.Marshal(map[string]any{"faults": append([]sim.Fault{}, p.faults...)})
	r.must(err)
	r.call(http.MethodPut, "/sim/faults", faults)
}

// end ends the program, which must not have ended by itself, and keeps its log.
func (r *run) end(signal os.Signal, wantCode int) {
	wasRunning, code, log := r.program.Running(), r.program.End(signal), r.program.Log()
	r.must(os.WriteFile(filepath.Join(r.folder, fmt.Sprintf("payhub-%d.log", r.program.Pid())), []byte(log), 0o600))
	if !wasRunning || code != wantCode || strings.Contains(log, "panic") {
		r.t.Fatalf("process %d has failed: exit code %d after %v", r.program.Pid(), code, signal)
	}
}

// huntFor is how long a phase is waited for.
const huntFor = 6 * time.Second

// aim freezes the program in a phase, and returns the phases of its threads. If that phase does not come, any moment will do.
func (r *run) aim(target phase) []phase {
	if target == starting {
		time.Sleep(time.Duration(r.dice.IntN(400)) * time.Millisecond)
		return []phase{starting}
	}
	time.Sleep(time.Duration(300+r.dice.IntN(900)) * time.Millisecond)
	pid := r.program.Pid()
	for end := time.Now().Add(huntFor); ; {
		r.must(freeze(pid))
		hit, err := r.anatomy.look(pid)
		r.must(err)
		if target == "" || slices.Contains(hit, target) || time.Now().After(end) {
			return hit
		}
		r.must(syscall.Kill(pid, syscall.SIGCONT))
		time.Sleep(time.Duration(200+r.dice.IntN(2000)) * time.Microsecond)
	}
}

func (r *run) books(tenant string) books.Books {
	b, err := books.Read(r.t.Context(), filepath.Join(r.folder, "data", "ledger-"+tenant+".db"), r.folder)
	r.must(err)
	return b
}

// workFolder is where a run keeps its things.
func workFolder(t *testing.T) string {
	keep := os.Getenv("CRASH_KEEP")
	if keep == "" {
		return t.TempDir()
	}
	folder, err := os.MkdirTemp(keep, "crash-")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("kept in %s", folder)
	return folder
}
