package install

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"path/filepath"
	"time"
)

const (
	day                 = 24 * time.Hour
	authorityLifetime   = 3650 * day
	certificateLifetime = 365 * day
	apiKeyLifetime      = 90 * day
	// clockSkew lets a machine whose clock is behind accept a new certificate.
	clockSkew = time.Hour
)

const auditKeyFile, auditPublicFile, gossipKeyFile = "audit.key", "audit.pub", "gossip.key"

// pair is a certificate and its private key, in PEM.
type pair struct{ cert, key []byte }

// authority is a CA.
type authority struct {
	pair
	template *x509.Certificate
	private  *ecdsa.PrivateKey
}

func newAuthority(name string, now time.Time) (*authority, error) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: now.Add(-clockSkew), NotAfter: now.Add(authorityLifetime),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	a := &authority{template: template, private: private}
	if a.pair, err = a.sign(template, private); err != nil {
		return nil, err
	}
	block, _ := pem.Decode(a.cert)
	a.template, err = x509.ParseCertificate(block.Bytes) // it has the key id that issued certificates refer to
	return a, err
}

// readAuthority reads a CA from the folder offline of an installation.
func readAuthority(dir, name string) (*authority, error) {
	path := filepath.Join(dir, "offline", name)
	loaded, err := tls.LoadX509KeyPair(path+".crt", path+".key")
	if err != nil {
		return nil, fmt.Errorf("put the folder offline back, which has the keys of the CAs: %w", err)
	}
	key, isOwn := loaded.PrivateKey.(*ecdsa.PrivateKey)
	if !isOwn {
		return nil, fmt.Errorf("%s.key was not made by payhub init", path)
	}
	return &authority{template: loaded.Leaf, private: key}, nil
}

// issue makes a client's certificate. With hosts it is a server's too.
func (a *authority) issue(name string, now time.Time, hosts ...string) (pair, error) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: now.Add(-clockSkew), NotAfter: now.Add(certificateLifetime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if len(hosts) > 0 {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return pair{}, err
	}
	return a.sign(template, private)
}

func (a *authority) sign(template *x509.Certificate, private *ecdsa.PrivateKey) (pair, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, a.template, &private.PublicKey, a.private)
	if err != nil {
		return pair{}, err
	}
	key, err := privatePEM(private)
	return pair{cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), key: key}, err
}

func privatePEM(key any) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

// newSigningKey returns a line of audit.pub, and the private key in PEM.
func newSigningKey() ([]byte, []byte, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	text, err := privatePEM(private)
	return []byte(base64.StdEncoding.EncodeToString(public) + "\n"), text, err
}

func newGossipKey() string {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails
	return base64.StdEncoding.EncodeToString(key)
}
