package cli

import (
	"crypto/x509"
	"encoding/pem"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/certificate/certificatetest"
)

func TestWhoMayAskTheEngineForWhat(t *testing.T) {
	authority := certificatetest.NewAuthority(t, "clients")
	shows := func(name string) *x509.Certificate {
		block, _ := pem.Decode(authority.Issue(t, certificatetest.Options{Name: name}).Cert)
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	files := authority.Issue(t, certificatetest.Options{Name: "gateway"}).Write(t, t.TempDir(), authority)
	own, err := certificate.Open(files.Cert, files.Key, files.CA, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	var (
		anything = &gatewaypb.TopologyRequest{}
		ordinary = &gatewaypb.PublishMessageRequest{Name: "order-paid"}
		decision = &gatewaypb.PublishMessageRequest{Name: contract.MessageOperatorDecision}
		approval = &enginepb.PublishWithOutcomeRequest{Name: contract.MessageOperatorApproval}
		fulfils  = &gatewaypb.PublishMessageRequest{Name: contract.MessageTransfers}
		consent  = &enginepb.PublishWithOutcomeRequest{Name: contract.MessagePayerConsent}
	)
	open := engineGate{own: own, operators: []string{"ada"}, payers: []string{"shop", "till"}}
	named, careful := open, open
	named.callers, careful.fourEyes = []string{"worker", "till"}, true
	for _, c := range []struct {
		what    string
		gate    engineGate
		shown   string // common name
		request any
		want    codes.Code
	}{
		{"nobody is named: everybody calls", open, "worker", anything, codes.OK},
		{"and publishes", open, "worker", ordinary, codes.OK},
		{"but does not decide for operators", open, "worker", decision, codes.PermissionDenied},
		{"nor agree", open, "worker", approval, codes.PermissionDenied},
		{"nor does who has no name", open, "", decision, codes.PermissionDenied},
		{"nor speaks for a scheme", open, "worker", fulfils, codes.PermissionDenied},
		{"nor for a payer", open, "worker", consent, codes.PermissionDenied},
		{"who pays for a tenant does not call", open, "shop", anything, codes.PermissionDenied},
		{"unless it is named", named, "till", anything, codes.OK},
		{"an operator decides", open, "ada", decision, codes.OK},
		{"not without the second person", careful, "ada", decision, codes.PermissionDenied},
		{"nor as the second person", careful, "ada", approval, codes.PermissionDenied},
		{"a hub elsewhere hands on what schemes say", careful, "ada", fulfils, codes.OK},
		{"this process carries out what was agreed", careful, "gateway", decision, codes.OK},
		{"who is named calls", named, "worker", anything, codes.OK},
		{"and does not decide either", named, "worker", decision, codes.PermissionDenied},
		{"operators call", named, "ada", anything, codes.OK},
		{"this process calls", named, "gateway", anything, codes.OK},
		{"others do not", named, "channel", anything, codes.PermissionDenied},
		{"nor those without a name", named, "", anything, codes.PermissionDenied},
	} {
		if err := c.gate.refuses(shows(c.shown), c.request); status.Code(err) != c.want {
			t.Errorf("%s: %v", c.what, err)
		}
	}
	if err := open.refuses(nil, anything); status.Code(err) != codes.Unauthenticated {
		t.Errorf("without a certificate: %v", err)
	}
	if err := (engineGate{}).refuses(nil, decision); err != nil {
		t.Errorf("without mTLS: %v", err)
	}
}
