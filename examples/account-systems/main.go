// Command account-systems serves the adapters of three credit-only account systems, and simulators of those systems.
package main

import (
	"flag"
	"log"
	"net/http"

	"github.com/payhub/payhub/examples/account-systems/adapter"
	"github.com/payhub/payhub/examples/account-systems/fakes"
)

func main() {
	adapters := flag.String("adapters", "127.0.0.1:9100", "address of the adapters")
	systems := flag.String("systems", "127.0.0.1:9101", "address of the simulated systems and the SMS gateway")
	flag.Parse()
	go func() { log.Fatal(http.ListenAndServe(*systems, &fakes.Systems{})) }()
	log.Fatal(http.ListenAndServe(*adapters, adapter.All("http://"+*systems)))
}
