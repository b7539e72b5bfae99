package develop

import (
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// kitProxy has the flags by which a kit sits between an adapter and its provider.
type kitProxy struct{ provider, listen, unit string }

func (k *kitProxy) flags(c *cobra.Command) {
	c.Flags().StringVar(&k.provider, "provider", "", "URL of the mock or sandbox to which the kit's proxy forwards the adapter's requests")
	c.Flags().StringVar(&k.listen, "proxy", "", "address of the kit's proxy, which the adapter must call in place of --provider")
	c.Flags().StringVar(&k.unit, "provider-unit", "", "major or minor: how the provider's documentation says that it takes amounts")
	c.MarkFlagsRequiredTogether("provider", "proxy")
}

// start returns a nil proxy without --provider.
func (k *kitProxy) start(command string) (proxy *faultproxy.Proxy, stop func(), err error) {
	switch unit := faultproxy.Unit(k.unit); {
	case unit != "" && unit != faultproxy.Major && unit != faultproxy.Minor:
		return nil, nil, kit.Usage(command, "--provider-unit is neither major nor minor", "1.50 USD is 1.50 in major units, and 150 in minor")
	case k.provider == "":
		return nil, func() {}, nil
	}
	provider, err := webAddress(command, "--provider", k.provider)
	if err != nil {
		return nil, nil, err
	}
	listener, err := net.Listen("tcp", k.listen)
	if err != nil {
		return nil, nil, kit.Failed(command, err.Error(), "choose another address with --proxy")
	}
	proxy = &faultproxy.Proxy{}
	// A local mock can verify a signature of the adapter's Host header. A remote server needs its own name there.
	isLocal := provider.Hostname() == "localhost" || net.ParseIP(provider.Hostname()).IsLoopback()
	return proxy, serveUntilStopped(listener, proxy.To(provider, isLocal)), nil
}

func webAddress(command, flag, text string) (*url.URL, error) {
	address, err := url.Parse(text)
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" {
		return nil, kit.Usage(command, flag+" is not a URL", "write it as http://127.0.0.1:9300")
	}
	return address, nil
}

func serveUntilStopped(listener net.Listener, handler http.Handler) (stop func()) {
	web := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = web.Serve(listener) }() // It ends with Close.
	return func() { _ = web.Close() }
}
