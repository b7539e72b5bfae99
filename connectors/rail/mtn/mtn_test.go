package mtn_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/connectors/rail/mtn"
)

// One gateway can serve several platforms, and each would execute a payout again.
func TestTheIdentityHasThePathOfTheAddress(t *testing.T) {
	const url = "https://gateway.example/uganda"
	credentials := mtn.Credentials{SubscriptionKey: "s", APIUser: "u", APIKey: "k"}
	r, err := mtn.New(mtn.Settings{URL: url, Environment: "sandbox", Disbursement: credentials}, http.DefaultClient)
	if err != nil {
		t.Fatal(err)
	}
	if address, _ := r.Identity(); address != url {
		t.Errorf("the address is %q, want %q", address, url)
	}
}
