// Command sheet-rail is an adapter for a provider that takes a sheet of payouts, and returns it with a status in each row.
package main

import (
	"flag"
	"log"
	"net/http"
	"time"

	"github.com/payhub/payhub/examples/sheet-rail/sheet"
)

func main() {
	listen := flag.String("listen", "127.0.0.1:9200", "the address of the adapter, which authenticates no caller")
	fake := flag.Bool("fake", false, "also serve a fake provider below /fake/")
	flag.Parse()
	routes := http.NewServeMux()
	routes.Handle("/", sheet.Adapter())
	if *fake {
		routes.Handle("/fake/", sheet.FakeProvider(time.Now))
	}
	server := &http.Server{Addr: *listen, Handler: routes, ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}
