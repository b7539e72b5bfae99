// Command bank-rail serves payhub's rail contract in front of a bank's transfer API. It keeps no state, so it can be restarted at
// any time, and any number of copies can run.
package main

import (
	"cmp"
	"log"
	"net/http"
	"os"
	"time"
)

func main() {
	client := &http.Client{Timeout: 10 * time.Second}
	a := &adapter{
		bank: bank{client: client, url: required("BANK_URL"), secret: required("BANK_SECRET")},
		hub:  hub{client: client, url: required("PAYHUB_RESULTS_URL"), key: required("PAYHUB_INCOMING_KEY")},
	}
	// The bank must reach the webhook, but only payhub may reach the contract, which pays whatever it is sent.
	go serve(cmp.Or(os.Getenv("WEBHOOK_LISTEN"), "127.0.0.1:9202"), http.HandlerFunc(a.webhook))
	serve(cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:9200"), a.contract())
}

func serve(address string, h http.Handler) {
	server := &http.Server{Addr: address, Handler: http.MaxBytesHandler(h, 1<<20), ReadTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	log.Fatal(server.ListenAndServe())
}

func required(name string) string {
	value := os.Getenv(name)
	if value == "" {
		log.Fatalf("the environment variable %s is not set", name)
	}
	return value
}
