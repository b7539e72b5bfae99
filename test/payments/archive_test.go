//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// archived is a hub of three partitions with an encrypted archive.
type archived struct {
	*dev.Process
	t                 *testing.T
	backups, identity string
	publicKey         string
	flags             []string
}

// startArchived starts a hub, and takes a backup that has one payment.
func startArchived(t *testing.T, flags ...string) *archived {
	a := launchArchived(t, flags...)
	payWithLegs(t, a.Process, "before the backup", "1.00")
	a.backUp()
	return a
}

func launchArchived(t *testing.T, flags ...string) *archived {
	//lint:ignore SA1019 payhub init makes such a key.
	key, err := age.GenerateX25519Identity()
	dir := t.TempDir()
	a := &archived{t: t, backups: t.TempDir(), identity: filepath.Join(dir, "key.txt")}
	if err == nil {
		err = os.WriteFile(a.identity, []byte(key.String()), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	a.flags = []string{
		"--engine.partitions", "3", "--backup.store", a.backups, "--backup.archive", "log", "--backup.recipients", key.Recipient().String(),
	}
	a.flags = append(a.flags, flags...)
	a.Process = dev.Start(t, "", a.flags...)
	if strings.Contains(a.Log(), "flows are not deployed") {
		t.Error("a new cluster has started without its flows")
	}
	a.publicKey = a.run("audit", "key", "--data", a.Data)
	return a
}

func (a *archived) backUp() {
	a.run("backup", "create", "--backup", "7", "--management-address", a.Addresses.Management)
}

func (a *archived) run(args ...string) string {
	a.t.Helper()
	got := dev.Run(a.t, nil, args...)
	if got.Code != 0 {
		a.t.Fatalf("%v: %+v", args, got)
	}
	return got.Out
}

func (a *archived) replay(flags ...string) []string {
	return append([]string{
		"backup", "replay", "--from", a.backups, "--identity", a.identity, "--public-key", a.publicKey,
		"--store", filepath.Join(a.Data, "operations.db"),
	}, flags...)
}

func (a *archived) expectFailure(want string, args ...string) {
	a.t.Helper()
	if got := dev.Run(a.t, nil, args...); got.Code == 0 || !strings.Contains(got.Err, want) {
		a.t.Fatalf("want a failure with %q: %+v", want, got)
	}
}

// stop ends the hub two seconds after the last request, which is all that the archive may lose.
func (a *archived) stop() {
	time.Sleep(2 * time.Second)
	a.End(syscall.SIGTERM)
}

func (a *archived) restoreAndRecover(wantResult string, flags ...string) {
	a.t.Helper()
	a.run(append([]string{"backup", "restore", "--from", a.backups, "--identity", a.identity, "--data", a.Data, "--replace"}, flags...)...)
	a.Process = dev.Start(a.t, a.Data, a.flags...)
	a.awaitWorker("waits for payhub backup recover")
	defer a.awaitWorker(io.EOF.Error())
	action := act(a.t, a.Process, "recovery", `{"reason":"restored"}`, "ada")
	testkit.Contains(a.t, wantResult, func() string { return a.Ask(http.MethodGet, "/api/v1/actions/"+action.Action.ID, "").Body })
}

// awaitWorker waits until a poll of a user's worker ends with the given error.
func (a *archived) awaitWorker(want string) {
	client := gatewaypb.NewGatewayClient(a.Dial())
	request := &gatewaypb.ActivateJobsRequest{Type: "send-goods", Timeout: 1000, MaxJobsToActivate: 1, RequestTimeout: -1}
	testkit.Contains(a.t, want, func() string {
		jobs, err := client.ActivateJobs(a.t.Context(), request)
		if err == nil {
			_, err = jobs.Recv()
		}
		return fmt.Sprint(err)
	})
}

// lastEvent waits until the feed's last event of a payment has a state.
func (a *archived) lastEvent(id, state string) (eventID string, version int32) {
	testkit.Contains(a.t, state, func() (last string) {
		var feed struct {
			Items []struct {
				ID   string
				Data public.Payment
			}
		}
		if err := json.Unmarshal([]byte(a.v1("/events")), &feed); err != nil {
			return err.Error()
		}
		for _, event := range feed.Items {
			if event.Data.ID == id {
				last, eventID, version = string(event.Data.State), event.ID, event.Data.Version
			}
		}
		return last
	})
	return eventID, version
}

func (a *archived) v1(path string) string {
	return a.Ask(http.MethodGet, "/v1"+path, "", "Platform-TenantId: "+dev.PayerBank).Body
}

func (a *archived) schedule(key string, delay time.Duration) (created public.Payment) {
	const order = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},"to":{"type":"MSISDN","id":"` + dev.Payee + `"},` +
		`"amount":"100","currency":"USD","executeAt":%q}`
	body := fmt.Sprintf(order, time.Now().Add(delay).Format(time.RFC3339))
	a.Ask(http.MethodPost, "/v1/payments", body, "Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json",
		"Idempotency-Key: "+key).JSON(a.t, &created)
	return created
}

func TestARestoreFromTheArchiveContinuesWhatFollowedTheBackup(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		paid := payWithLegs(t, a.Process, "after the backup", "10.00")
		expectRefund(t, a.Process, paid, "part", "4.00", "COMMITTED")
		scheduled := a.schedule("scheduled", time.Minute)
		time.Sleep(time.Second)
		a.expectFailure("still writes", a.replay()...)
		before := a.v1("/payments/" + paid)
		a.stop()

		store, tail := filepath.Join(a.Data, "operations.db"), filepath.Join(a.Data, "previous.db")
		a.expectFailure("swapped", a.replay("--dry-run", "--store", tail, "--tail", store)...)
		a.expectFailure("--tail", a.replay("--tail", filepath.Join(t.TempDir(), "no", "folder"))...)
		a.expectFailure("not the result of a replay", "backup", "restore", "--from", a.backups, "--data", t.TempDir())
		a.run(a.replay()...)
		if again := a.run(a.replay()...); !strings.Contains(again, "backup 8 is backup 7 with its archive") {
			t.Errorf("a repeated replay prints %s", again)
		}
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		if after := a.v1("/payments/" + paid); after != before {
			t.Errorf("the payment was\n%s\nand is\n%s", before, after)
		}
		if again := payWithLegs(t, a.Process, "after the backup", "10.00"); again != paid {
			t.Errorf("a retry gives the payment %s, and not %s", again, paid)
		}
		if end, _ := a.AwaitEnd(scheduled.ID); end.TransferState != "COMMITTED" {
			t.Errorf("the scheduled payment is %+v", end)
		}

		// The second restore has no newer backup and no store, so it follows both timelines from the start. An empty node has been started
		// by mistake.
		later := payWithLegs(t, a.Process, "after the restore", "2.00")
		a.stop()
		for _, file := range []string{"operations.db", "operations.db-wal", "operations.db-shm"} {
			if err := os.RemoveAll(filepath.Join(a.Data, file)); err != nil {
				t.Fatal(err)
			}
		}
		empty := dev.Start(t, "", "--backup.store", a.backups, "--backup.archive", "log")
		testkit.Contains(t, `"stops:engine"`, func() string { return empty.Ask(http.MethodGet, "/api/v1/work/items", "").Body })
		empty.End(syscall.SIGTERM)
		a.run(a.replay()...)
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		list := a.Ask(http.MethodGet, "/api/v1/transfers?state=COMMITTED", "").Body
		journals := a.run("backup", "journals", "--from", a.backups, "--identity", a.identity, "--public-key", a.publicKey)
		for _, id := range []string{paid, scheduled.ID, later} {
			if !strings.Contains(list, id) || !strings.Contains(journals, id) {
				t.Errorf("the list or the archive's journals lack the payment %s", id)
			}
		}
		testkit.Contains(t, "green 891.00 (held 0.00), blue 109.00", a.Money)
	})
}

func TestADamagedArchiveIsReportedAndNeverHalfApplied(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		time.Sleep(5 * time.Second)
		early, _ := filepath.Glob(filepath.Join(a.backups, "archive/[1-3]/*/*/*"))
		paid := payWithLegs(t, a.Process, "in the damaged part", "10.00")
		scheduled := a.schedule("scheduled", time.Hour)
		committedID, _ := a.lastEvent(paid, "COMMITTED")
		_, lostVersion := a.lastEvent(scheduled.ID, "RECEIVED")
		a.stop()

		a.expectFailure("is encrypted", "backup", "replay", "--from", a.backups, "--public-key", a.publicKey, "--dry-run")
		stranger := t.TempDir()
		dev.Start(t, stranger, "--backup.store", t.TempDir(), "--backup.archive", "log").End(syscall.SIGTERM)
		strangersKey := a.run("audit", "key", "--data", stranger)
		a.expectFailure("not signed", "backup", "replay", "--from", a.backups, "--public-key", strangersKey, "--dry-run")
		segments, _ := filepath.Glob(filepath.Join(a.backups, "archive/[1-3]/*/*/*"))
		for _, c := range []struct {
			want   string
			damage func(file string) error
		}{
			{"is damaged", func(file string) error { return os.Truncate(file, 40) }},
			{"its end is missing", os.Remove},
		} {
			for _, segment := range segments {
				if slices.Contains(early, segment) {
					continue
				}
				if err := c.damage(segment); err != nil {
					t.Fatal(err)
				}
			}
			a.expectFailure(c.want, a.replay()...)
			a.expectFailure("is good only until 20", a.replay()...)
		}
		a.expectFailure("not the result of a replay", "backup", "restore", "--from", a.backups, "--data", t.TempDir())

		a.run(a.replay("--accept-loss")...)
		a.restoreAndRecover("payments: 2 recreated")
		if again := payWithLegs(t, a.Process, "in the damaged part", "10.00"); again != paid {
			t.Errorf("a retry gives the payment %s, and not %s", again, paid)
		}
		testkit.Contains(t, `"code":"LOST_IN_RESTORE"`, func() string { return a.v1("/payments/" + scheduled.ID) })
		if again, _ := a.lastEvent(paid, "COMMITTED"); again != committedID {
			t.Errorf("the payment was committed by the event %s, and again by %s", committedID, again)
		}
		if _, version := a.lastEvent(scheduled.ID, "ABORTED"); version <= lostVersion {
			t.Errorf("the version was %d, and is %d after the restore", lostVersion, version)
		}
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}
