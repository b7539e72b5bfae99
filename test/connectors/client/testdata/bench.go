// The benchmark of the Go client. client_trials_test.go describes what it prints.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"runtime"
	"strconv"
	"syscall"

	"github.com/payhub/payhub/connectors/client"
)

var benched = &client.Client{URL: os.Getenv("HUB_URL"), Key: "key"}

func main() {
	var bare, library int64
	for round := -5; round < 15; round++ {
		if round == 0 {
			bare, library = 0, 0
		}
		bare += cpuTimeOf(bareCall)
		library += cpuTimeOf(func() { must(benched.Payment(context.Background(), "p")) })
	}
	fmt.Println(bare, library, memory(10_000), memory(100_000))
}

func bareCall() {
	request := must(http.NewRequest(http.MethodGet, benched.URL+"/v1/payments/p", nil))
	request.Header.Set("Authorization", "Bearer key")
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	var payment any
	must(payment, json.Unmarshal(must(io.ReadAll(response.Body)), &payment))
}

func cpuTimeOf(call func()) int64 {
	start := cpuTime()
	for range 500 {
		call()
	}
	return cpuTime() - start
}

func cpuTime() int64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func memory(count int) uint64 {
	for payment, err := range benched.Payments(context.Background(), url.Values{"reference": {strconv.Itoa(count)}}) {
		must(payment, err)
		if count--; count == 0 {
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			return stats.HeapAlloc
		}
	}
	panic("the list is too short")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
