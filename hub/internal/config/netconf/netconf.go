// Package netconf has the settings of a connection, which a node and its tenants write in the same form.
package netconf

// Certificates are three files: a certificate, its private key, and the certificates that sign
// those of the other side. All are empty, or none.
type Certificates struct {
	Cert string `koanf:"cert" setting:"file"`
	Key  string `koanf:"key" setting:"file"`
	CA   string `koanf:"ca" setting:"file"`
}

// On reports whether any of the files is named.
func (c Certificates) On() bool { return c != Certificates{} }

// Limits are those of one institution's calls at one host; 0 is none.
type Limits struct {
	PerSecond  int `koanf:"perSecond"`
	Concurrent int `koanf:"concurrent"`
	Failures   int `koanf:"failures"`
}

// OAuth is a client's registration at an authorization server, for the client credentials grant.
type OAuth struct {
	TokenURL     string `koanf:"tokenUrl" setting:"url"`
	ClientID     string `koanf:"clientId" setting:"user"`
	ClientSecret string `koanf:"clientSecret" setting:"secret"`
}

// HasNegative reports whether a limit is below zero.
func (l Limits) HasNegative() bool { return min(l.PerSecond, l.Concurrent, l.Failures) < 0 }
