package server

import (
	"crypto/tls"
	"net/http"

	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/internal/config"
)

// listenCallbacks is the listener of those who call back and have no certificate to show.
const listenCallbacks = "callbacks"

// serveCallbacks serves at callbacks.listen, of all that the HTTP listener serves, what needs no certificate: providers are asked
// themselves about what they have called back, M-PESA's URLs have a code that it alone was told, and other hubs sign.
func (n *node) serveCallbacks(all http.Handler) error {
	if n.Callbacks.Listen == "" {
		return nil
	}
	var security *tls.Config
	if s := n.Callbacks.Security; s.Cert != "" {
		source, err := n.certificates("callbacks", config.Certificates{Cert: s.Cert, Key: s.Key})
		if err != nil {
			return err
		}
		security = forOutsiders(source, tls.NoClientCert)
	}
	mux := http.NewServeMux()
	for _, path := range []string{gsmaCallbacks + "/", mpesaCallbacks + "/", inbox.PeerPath} {
		mux.Handle(path, all)
	}
	mux.HandleFunc("/", notServed)
	if err := n.listeners.bind(listenCallbacks, n.Callbacks.Listen); err != nil {
		return err
	}
	n.serveSecured(listenCallbacks, n.traced(mux, n.calls.serve(mux)), security)
	return nil
}
