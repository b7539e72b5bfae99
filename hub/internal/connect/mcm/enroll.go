package mcm

import (
	"bytes"
	"cmp"
	"context"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

const (
	tlsBits = 4096 // the Connection Manager rejects shorter keys by default
	jwsBits = 2048

	// renewal is how long before its expiry a certificate is replaced, unless that is over a third of its life.
	renewal = 30 * 24 * time.Hour

	csrLoaded = "CSR_LOADED"
)

// Enrolment describes a DFSP that the scheme's operator has already created at the Connection Manager.
type Enrolment struct {
	Service
	FSPID    string
	Folder   string   // holds the keys and certificates
	Endpoint *url.URL // where the switch reaches the DFSP
	Egress   []string // the addresses that the DFSP calls from
	Replace  bool     // overwrite another CA or JWS key that the Connection Manager has for this DFSP
	NewKey   func(bits int) (crypto.Signer, error)
	Now      time.Time
}

// Step is the state of one part of an enrolment.
type Step struct {
	Name    string    `json:"name"`
	Waiting bool      `json:"waiting"` // for the scheme's operator
	Expires time.Time `json:"expires,omitzero"`
	// Warning says why a scheme with the standard deployment would not work with this enrolment.
	Warning string `json:"warning,omitempty"`
}

type enrolment struct {
	Enrolment
	client *client
	base   string // the DFSP's path
	caKey  crypto.Signer
	ca     *x509.Certificate
}

// document has the members of all responses that Enroll reads.
type document struct {
	ID                               int64
	State                            any // a string, which the API definition calls a boolean for outbound enrolments
	CSR, Certificate, PublicKey      string
	RootCertificate, ValidationState string
	IntermediateChain                any
	Value                            struct{ URL, Address string }
	Validations                      []struct{ Result, Message string }
}

// Enroll performs every step that does not wait for the scheme's operator, renews certificates, and reports the result to the
// Connection Manager. It is idempotent. After an error it returns the steps before the one that failed.
func Enroll(ctx context.Context, o Enrolment) ([]Step, error) {
	if err := os.MkdirAll(o.Folder, 0o700); err != nil {
		return nil, err
	}
	e := &enrolment{Enrolment: o, client: newClient(o.Service, time.Now), base: "/dfsps/" + url.PathEscape(o.FSPID)}
	var steps []Step
	report := statusReport{}
	for _, part := range []struct {
		name, reportedAs string
		run              func(context.Context, *Step) error
	}{
		{"our CA", "DFSP_CA", e.authority},
		{"our JWS key", "DFSP_JWS", e.signingKey},
		{"our server certificate", "DFSP_SERVER_CERT", e.serverCertificate},
		{"our client certificate", "DFSP_CLIENT_CERT", e.clientCertificate},
		{"the switch's client certificate", "HUB_CERT", e.switchCertificate},
		{"the scheme's CA", "HUB_CA", e.schemeAuthority},
		{"our endpoints", "ENDPOINT_CONFIG", e.endpoints},
		{"access to the peers' keys", "PEER_JWS", e.peerKeys},
	} {
		step := Step{Name: part.name}
		err := part.run(ctx, &step)
		report[part.reportedAs] = statusOf(step, err, o.Now)
		if err != nil {
			e.report(ctx, report)
			return steps, fmt.Errorf("%s: %w", part.name, err)
		}
		steps = append(steps, step)
	}
	return append(steps, e.report(ctx, report)), nil
}

// get leaves result empty if the resource does not exist yet.
func (e *enrolment) get(ctx context.Context, path string, result any) error {
	err := e.client.call(ctx, http.MethodGet, path, nil, result)
	if errors.Is(err, errNotFound) {
		return nil
	}
	return err
}

// post fails for material that the Connection Manager calls invalid, which it reports with HTTP 200.
func (e *enrolment) post(ctx context.Context, path string, body map[string]any) error {
	var result document
	if err := e.client.call(ctx, http.MethodPost, e.base+path, body, &result); err != nil {
		return err
	}
	if result.ValidationState != "INVALID" {
		return nil
	}
	var reasons []string
	for _, v := range result.Validations {
		if v.Result == "INVALID" {
			reasons = append(reasons, v.Message)
		}
	}
	return fmt.Errorf("the Connection Manager considers it invalid: %s", strings.Join(reasons, "; "))
}

// publish uploads material that peers rely on. Overwriting other material would cut off whatever runs with it, so that needs Replace.
func (e *enrolment) publish(ctx context.Context, path string, ours []byte, body map[string]any) error {
	var known document
	if err := e.get(ctx, e.base+path, &known); err != nil {
		return err
	}
	theirs := known.RootCertificate + known.PublicKey
	same := bytes.Equal(fromPEM(theirs), fromPEM(ours))
	if theirs != "" && !same && !e.Replace {
		return errors.New("the Connection Manager has another one: use the folder of that enrolment, or replace it with --replace")
	}
	if same && known.ValidationState != "INVALID" {
		return nil
	}
	return e.post(ctx, path, body)
}

func (e *enrolment) authority(ctx context.Context, step *Step) (err error) {
	e.caKey, err = e.key("ca.key", tlsBits)
	if err != nil {
		return err
	}
	text, err := e.keep("ca.crt", func() ([]byte, error) {
		return e.issue(&x509.Certificate{
			Subject: pkix.Name{CommonName: e.FSPID + " CA", Organization: []string{e.FSPID}},
			IsCA:    true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		}, e.caKey.Public(), 10)
	})
	if err != nil {
		return err
	}
	e.ca, err = x509.ParseCertificate(fromPEM(text))
	if err != nil {
		return fmt.Errorf("ca.crt: %w", err)
	}
	step.Expires = e.ca.NotAfter
	err = e.publish(ctx, "/ca", text, map[string]any{"rootCertificate": string(text)})
	if errors.Is(err, errNotFound) { // this is an enrolment's first request
		return fmt.Errorf("%w; check the URL, and that the scheme's operator has created the DFSP %q", err, e.FSPID)
	}
	return err
}

func (e *enrolment) signingKey(ctx context.Context, _ *Step) error {
	key, err := e.key("jws.key", jwsBits)
	if err != nil {
		return err
	}
	var published entry
	if err := e.get(ctx, e.base+"/jwscerts", &published); err != nil {
		return err
	}
	if published.PublicKey != "" && !published.isOf(key) {
		if _, err := privateKeyOf(published, key, e.FSPID); err == nil { // a running hub has rotated it
			return nil
		}
	}
	public, err := jws.MarshalPublicKey(key.Public())
	if err != nil {
		return err
	}
	return e.publish(ctx, "/jwscerts", public, map[string]any{"publicKey": string(public), "createdAt": e.Now.Unix()})
}

func (e *enrolment) serverCertificate(ctx context.Context, step *Step) error {
	key, err := e.key("server.key", tlsBits)
	if err != nil {
		return err
	}
	host := e.Endpoint.Hostname()
	template := &x509.Certificate{
		Subject:  pkix.Name{CommonName: host, Organization: []string{e.FSPID}},
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		DNSNames: []string{host},
	}
	if ip := net.ParseIP(host); ip != nil {
		template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
	}
	fresh, err := e.issue(template, key.Public(), 1)
	if err != nil {
		return err
	}
	text, err := e.keep("server.crt", func() ([]byte, error) { return fresh, nil })
	if err != nil {
		return err
	}
	current, err := x509.ParseCertificate(fromPEM(text))
	if err != nil || current.VerifyHostname(host) != nil || e.due(string(text)) {
		text = fresh
	}
	step.Expires = expiryOf(string(text))
	body := map[string]any{"rootCertificate": string(toPEM("CERTIFICATE", e.ca.Raw)), "serverCertificate": string(text)}
	if err := e.post(ctx, "/servercerts", body); err != nil {
		return err
	}
	return e.write("server.crt", text)
}

// expiryOf is zero for a text that is not a certificate.
func expiryOf(text string) time.Time {
	certificate, err := x509.ParseCertificate(fromPEM(text))
	if err != nil {
		return time.Time{}
	}
	return certificate.NotAfter
}

// due reports whether a certificate is missing, or has to be renewed.
func (e *enrolment) due(text string) bool {
	c, err := x509.ParseCertificate(fromPEM(text))
	return err != nil || c.NotAfter.Sub(e.Now) < min(renewal, c.NotAfter.Sub(c.NotBefore)/3)
}

// clientCertificate is the inbound enrolment: the scheme signs the certificate with which we call the switch.
func (e *enrolment) clientCertificate(ctx context.Context, step *Step) error {
	key, err := e.key("client.key", tlsBits)
	if err != nil {
		return err
	}
	// The request has no subject, because the standard signing role allows only names in the scheme's own domain.
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return err
	}
	request := string(toPEM("CERTIFICATE REQUEST", der))
	var enrolments []document
	if err := e.get(ctx, e.base+"/enrollments/inbound", &enrolments); err != nil {
		return err
	}
	public, newest := requestOf(request).RawSubjectPublicKeyInfo, ""
	for _, known := range enrolments {
		expires := expiryOf(known.Certificate)
		if bytes.Equal(requestOf(known.CSR).RawSubjectPublicKeyInfo, public) && expires.After(step.Expires) {
			newest, step.Expires = known.Certificate, expires
			request = known.CSR // a renewal keeps a subject that the scheme has accepted
		}
	}
	if err := e.write("client.csr", []byte(request)); err != nil {
		return err
	}
	if newest != "" {
		if err := e.write("client.crt", []byte(newest)); err != nil {
			return err
		}
	}
	step.Waiting = e.due(newest)
	requested := slices.ContainsFunc(enrolments, func(known document) bool {
		same := bytes.Equal(requestOf(known.CSR).RawTBSCertificateRequest, requestOf(request).RawTBSCertificateRequest)
		return same && known.State == csrLoaded && known.ValidationState != "INVALID"
	})
	if !step.Waiting || requested {
		return nil
	}
	return e.post(ctx, "/enrollments/inbound", map[string]any{"clientCSR": request})
}

// requestOf is empty for a text that is not a certificate request.
func requestOf(text string) *x509.CertificateRequest {
	request, _ := x509.ParseCertificateRequest(fromPEM(text))
	return cmp.Or(request, new(x509.CertificateRequest))
}

// switchCertificate is the outbound enrolment: we sign the certificate with which the switch calls us. Onboarding uses that of the
// latest request, so only that one is renewed.
func (e *enrolment) switchCertificate(ctx context.Context, step *Step) error {
	var enrolments []document
	if err := e.get(ctx, e.base+"/enrollments/outbound", &enrolments); err != nil {
		return err
	}
	slices.SortFunc(enrolments, func(a, b document) int { return cmp.Compare(a.ID, b.ID) })
	for i, known := range enrolments {
		if known.State == csrLoaded || i == len(enrolments)-1 && e.outdated(known) {
			text, err := e.signRequest(known.CSR)
			if err != nil {
				return fmt.Errorf("request %d: %w", known.ID, err)
			}
			if known.Certificate != "" {
				step.Warning = "it was replaced, and the switch uses the old one until the scheme's operator onboards the DFSP again"
			}
			known.Certificate = string(text)
			path := fmt.Sprintf("/enrollments/outbound/%d/certificate", known.ID)
			if err := e.post(ctx, path, map[string]any{"certificate": known.Certificate}); err != nil {
				return err
			}
		}
		step.Expires = expiryOf(known.Certificate)
	}
	step.Waiting = len(enrolments) == 0
	return nil
}

// outdated reports whether the switch's certificate is due, is from another CA, or names another host.
func (e *enrolment) outdated(known document) bool {
	c, err := x509.ParseCertificate(fromPEM(known.Certificate))
	if err != nil || e.due(known.Certificate) {
		return true
	}
	return c.CheckSignatureFrom(e.ca) != nil || c.Subject.CommonName != e.subjectFor(requestOf(known.CSR)).CommonName
}

// subjectFor names our own host if a request has no name, as those of the Connection Manager do. Onboarding takes the address of the
// switch's callbacks from there.
func (e *enrolment) subjectFor(request *x509.CertificateRequest) pkix.Name {
	subject := request.Subject
	subject.CommonName = cmp.Or(subject.CommonName, e.Endpoint.Hostname())
	return subject
}

// signRequest issues a certificate that is valid only for a TLS client, whatever extensions the request has.
func (e *enrolment) signRequest(text string) ([]byte, error) {
	request, err := x509.ParseCertificateRequest(fromPEM(text))
	if err == nil {
		err = request.CheckSignature()
	}
	if err != nil {
		return nil, err
	}
	return e.issue(&x509.Certificate{
		Subject: e.subjectFor(request), KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, request.PublicKey, 1)
}

// schemeAuthority stores the certificates that the switch's server certificate may chain to.
func (e *enrolment) schemeAuthority(ctx context.Context, step *Step) error {
	var chain []string
	for _, path := range []string{"/hub/ca", "/hub/servercerts"} {
		var known document
		if err := e.get(ctx, path, &known); err != nil {
			return err
		}
		listed, _ := known.IntermediateChain.([]any) // the CA's chain is one string, and the server certificate's is a list
		for _, member := range append([]any{known.RootCertificate, known.IntermediateChain}, listed...) {
			text, _ := member.(string)
			if !expiryOf(text).IsZero() && !slices.Contains(chain, text) {
				chain = append(chain, text)
			}
		}
	}
	step.Waiting = len(chain) == 0
	if step.Waiting {
		return nil
	}
	step.Expires = expiryOf(chain[0])
	return e.write("scheme-ca.crt", []byte(strings.Join(chain, "\n")))
}

func (e *enrolment) peerKeys(ctx context.Context, _ *Step) error {
	return e.get(ctx, peersPath, new([]entry))
}
