package workers

import (
	"os"

	"github.com/payhub/payhub/internal/platform/signature"
)

// ResponseSigners returns the signers of the tenants whose callers expect Payment Hub EE's signature, which needs an RSA key.
func (w *Workers) ResponseSigners() map[string]*signature.Signer {
	signers := map[string]*signature.Signer{}
	for _, t := range w.tenants() {
		if t.PaymentHubEE.Enabled && t.Signature.SignKey != "" {
			key, _ := os.ReadFile(t.Signature.SignKey) // signing.CallbackPolicies reports an unreadable key
			signers[t.ID], _ = signature.NewSigner(signature.PHEE, key, t.ID)
		}
	}
	return signers
}
