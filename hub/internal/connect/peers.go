package connect

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/deadpeer"
)

// peerIdleTimeout is half of the 15 s after which a node of an earlier release closes an idle connection. A request that took the
// connection just then would fail.
const peerIdleTimeout = 7500 * time.Millisecond

// Peers reads hub.peers. own is the certificate of this node's listeners, or nil.
func (n Node) Peers(own *certificate.Source) (peers []inbox.Peer, err error) {
	for i, entry := range n.Hub.Peers {
		text := map[string]string{"name": "", "url": "", "publicKey": "", "ca": ""}
		for name, value := range entry {
			if _, known := text[name]; !known {
				return nil, fmt.Errorf("peer %d has an unknown key %q", i+1, name)
			}
			text[name], _ = value.(string)
		}
		where, err := url.Parse(text["url"])
		if err != nil || where.Host == "" || where.Scheme != "http" && where.Scheme != "https" {
			return nil, fmt.Errorf("peer %d: url %q must begin with http:// or https://", i+1, text["url"])
		}
		public, err := inbox.ParsePublicKey(text["publicKey"])
		if err != nil {
			return nil, fmt.Errorf("peer %d: %w", i+1, err)
		}
		if text["name"] == "" {
			return nil, fmt.Errorf("peer %d has no name", i+1)
		}
		transport, err := n.peerTransport(own, where.Hostname(), text["ca"])
		if err != nil {
			return nil, fmt.Errorf("peer %d: %w", i+1, err)
		}
		peers = append(peers, inbox.Peer{Name: text["name"], URL: text["url"], PublicKey: public, Transport: transport})
	}
	return peers, nil
}

// peerTransport presents the node's own certificate, if it has one. It verifies the peer against the file ca, else against
// gateway.security.ca, else against the system's CAs.
func (n Node) peerTransport(own *certificate.Source, host, ca string) (_ *http.Transport, err error) {
	source := own
	if ca != "" {
		files := netconf.Certificates{CA: ca}
		if own != nil {
			files.Cert, files.Key = n.Gateway.Security.Cert, n.Gateway.Security.Key
		}
		if source, err = n.WatchCertificates(files); err != nil {
			return nil, err
		}
	}
	transport := deadpeer.Transport()
	transport.IdleConnTimeout = peerIdleTimeout
	if source != nil {
		transport.TLSClientConfig = source.ClientOf(host)
	}
	n.OnClose(transport.CloseIdleConnections)
	return transport, nil
}
