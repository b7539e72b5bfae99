package server

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/internal/certificate"
)

// peers reads hub.peers.
func (n *node) peers() (peers []inbox.Peer, err error) {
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
			return nil, fmt.Errorf("peer %d: url %q is none of http:// or https://", i+1, text["url"])
		}
		public, err := inbox.ParsePublicKey(text["publicKey"])
		if err != nil {
			return nil, fmt.Errorf("peer %d: %w", i+1, err)
		}
		if text["name"] == "" {
			return nil, fmt.Errorf("peer %d has no name", i+1)
		}
		transport, err := n.peerTransport(where.Hostname(), text["ca"])
		if err != nil {
			return nil, fmt.Errorf("peer %d: %w", i+1, err)
		}
		peers = append(peers, inbox.Peer{Name: text["name"], URL: text["url"], PublicKey: public, Transport: transport})
	}
	return peers, nil
}

// peerTransport is how a peer is called. With mTLS it shows the certificate of this node's listeners, and the peer's must be signed by an
// authority of the file ca, or without one of gateway.security.ca. Without any of them the authorities of the system count.
func (n *node) peerTransport(host, ca string) (*http.Transport, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	source := n.clients
	if ca != "" {
		var own struct{ cert, key string }
		if n.clients != nil {
			own.cert, own.key = n.Gateway.Security.Cert, n.Gateway.Security.Key
		}
		var err error
		if source, err = certificate.Open(own.cert, own.key, ca, n.log); err != nil {
			return nil, err
		}
		n.onStop("authorities of peer "+host, func(context.Context) error { source.Close(); return nil })
	}
	if source != nil {
		transport.TLSClientConfig = source.ClientOf(host)
	}
	n.onStop("connections to peer "+host, func(context.Context) error { transport.CloseIdleConnections(); return nil })
	return transport, nil
}
