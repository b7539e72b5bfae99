package connect

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
)

// A model calls a service that wants a certificate, and has an authority of its own, with the files of the configuration; without them not.
func TestModelsCallHostsThatWantACertificate(t *testing.T) {
	authority := certificatetest.NewAuthority(t, "partner")
	server := authority.Issue(t, certificatetest.Options{Name: "api", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	own, err := tls.X509KeyPair(server.Cert, server.Key)
	if err != nil {
		t.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AddCert(authority.Certificate)
	s := httptest.NewUnstartedServer(nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
		w.Write([]byte(r.TLS.PeerCertificates[0].Subject.CommonName))
	}))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clients}
	s.StartTLS()
	defer s.Close()

	n := testNode(t)
	files := authority.Issue(t, certificatetest.Options{Name: "hub"}).Write(t, t.TempDir(), authority)
	for name, c := range map[string]struct {
		certificates []config.HostCertificates
		state, body  string
	}{
		"with its certificate": {[]config.HostCertificates{{Host: "127.0.0.1", Cert: files.Cert, Key: files.Key, CA: files.CA}}, "completed", `"body":"hub"`},
		"without":              {nil, "waiting", ""},
		"with another host's":  {[]config.HostCertificates{{Host: "other.example", Cert: files.Cert, Key: files.Key, CA: files.CA}}, "waiting", ""},
	} {
		t.Run(name, func(t *testing.T) {
			o, err := n.HTTPOptions(config.REST{Certificates: c.certificates})
			if err != nil {
				t.Fatal(err)
			}
			o.Hosts = []string{"127.0.0.1"}
			gateway, client := sdktest.NewGateway(t)
			defer sdktest.Run(t, client, http.Handlers(o)...)()
			end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
				Type: http.JobType, Retries: 3, Variables: `{"url":"` + s.URL + `"}`, CustomHeaders: `{"resultVariable":"result"}`,
			}), "completed", "waiting", "error", "incident")
			if end.State != c.state || !strings.Contains(end.Variables, c.body) {
				t.Errorf("%+v, want it %s with %s", end, c.state, c.body)
			}
		})
	}
	_, unusable := n.HTTPOptions(config.REST{Certificates: []config.HostCertificates{{Host: "api.example", CA: files.Key + ".none"}}})
	if unusable == nil || !strings.Contains(unusable.Error(), "api.example") {
		t.Errorf("a file that is not there: %v", unusable)
	}
}
