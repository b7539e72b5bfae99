//go:build slow

package phee_test

import (
	"bufio"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/executable"
)

var importRows = flag.Int("import-rows", 100_000, "rows of the smaller file of BenchmarkImport")

// importCost is that of one import. cpu is that of both processes, and the sizes are their peaks of resident memory, in KiB.
type importCost struct {
	took, cpu    time.Duration
	command, hub int64
}

// BenchmarkImport imports a file, and one with ten times its rows, each into a new hub with its operations store on PostgreSQL.
func BenchmarkImport(b *testing.B) {
	postgres := ledgertest.PostgresFor(b)
	for b.Loop() {
		small, large := measureImport(b, postgres, *importRows), measureImport(b, postgres, 10**importRows)
		b.ReportMetric(float64(large.took)/float64(small.took), "time-ratio")
		b.ReportMetric(float64(large.cpu)/float64(small.cpu), "cpu-ratio")
		b.ReportMetric(float64(large.command)/float64(small.command), "command-memory-ratio")
		b.ReportMetric(float64(large.hub)/float64(small.hub), "hub-memory-ratio")
	}
}

func measureImport(b *testing.B, postgres *ledgertest.Postgres, rows int) (cost importCost) {
	store, err := postgres.Schema(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	binary := executable.Path(b)
	server := executable.Command(binary, executable.Dev(
		"--data", b.TempDir(), "--operations.store", store, "--hub.tenants", "[{id: greenbank}]")...)
	hub := executable.Start(b, server)
	command := executable.Command(binary, "phee", "import", writeExport(b, rows), "--tenant", "greenbank",
		"--http-address", hub.Addresses.HTTP, "--address", hub.Addresses.GRPC, "--management-address", hub.Addresses.Management)
	began := time.Now()
	if out, err := command.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	cost.took = time.Since(began)
	hub.End(os.Kill)
	for _, ended := range []*os.ProcessState{command.ProcessState, server.ProcessState} {
		cost.cpu += ended.UserTime() + ended.SystemTime()
	}
	cost.command, cost.hub = peakMemory(command.ProcessState), peakMemory(server.ProcessState)
	fmt.Printf("%d rows: %v, %v of CPU, the command %d MiB, the hub %d MiB\n",
		rows, cost.took.Round(time.Millisecond), cost.cpu.Round(time.Millisecond), cost.command>>10, cost.hub>>10)
	return cost
}

func peakMemory(ended *os.ProcessState) int64 { return ended.SysUsage().(*syscall.Rusage).Maxrss }

func writeExport(b *testing.B, rows int) string {
	file, err := os.Create(filepath.Join(b.TempDir(), "export.csv"))
	if err != nil {
		b.Fatal(err)
	}
	defer file.Close()
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, "transaction_id,request_id,outcome,started_at,completed_at,amount,currency,payer_type,payer,payee_type,payee,receipt")
	id := func(kind string, i int) uuid.UUID { return uuid.NewSHA1(uuid.Nil, fmt.Append(nil, kind, i)) }
	for i := range rows {
		fmt.Fprintf(w, "%s,%s,paid,2030-01-31 10:00:00,2030-01-31 10:00:30,%d,KES,MSISDN,2547%08d,ACCOUNTID,%d,R%09d\n",
			id("payment", i), id("request", i), 1+i%5000, i, i, i)
	}
	if err := w.Flush(); err != nil {
		b.Fatal(err)
	}
	return file.Name()
}
