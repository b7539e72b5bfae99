// Package signing reads the keys with which clients sign their requests, and with which the hub signs its callbacks.
package signing

import (
	"fmt"
	"os"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/platform/signature"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// Verifiers reads the public keys of the tenants whose clients sign requests.
func Verifiers(tenants *tenant.Directory) (map[string]*signature.Verifier, error) {
	verifiers := map[string]*signature.Verifier{}
	for _, t := range tenants.All() {
		scheme := signature.Scheme(t.Signature.Mode)
		if scheme == "" || scheme == signature.Off {
			continue
		}
		text, err := os.ReadFile(t.Signature.Key)
		if err != nil {
			return nil, fmt.Errorf("tenant %s: signature.key: %w", t.ID, err)
		}
		if verifiers[t.ID], err = signature.NewVerifier(scheme, text); err != nil {
			return nil, fmt.Errorf("tenant %s: signature.key: %w", t.ID, err)
		}
	}
	return verifiers, nil
}

// CallbackPolicies returns each tenant's rules for client callbacks. They are signed with the tenant's key, or else with the hub's, whose
// public key `payhub inbox key` prints.
func CallbackPolicies(tenants *tenant.Directory, hubKey string) (map[string]callback.Policy, error) {
	if _, err := signingkey.Open(hubKey); err != nil { // creates it at the first start
		return nil, err
	}
	policies := map[string]callback.Policy{}
	for _, t := range tenants.All() {
		file, id := hubKey, "hub"
		if t.Signature.SignKey != "" {
			file, id = t.Signature.SignKey, t.ID
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("tenant %s: signature.signKey: %w", t.ID, err)
		}
		signer, err := signature.NewSigner(signature.JWS, text, id)
		if err != nil {
			return nil, fmt.Errorf("tenant %s: signature.signKey: %w", t.ID, err)
		}
		policies[t.ID] = callback.Policy{Hosts: t.Callbacks.Hosts, Private: t.Callbacks.Private, Method: t.Callbacks.Method, Signer: signer}
	}
	return policies, nil
}
