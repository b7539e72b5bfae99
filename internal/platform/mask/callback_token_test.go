package mask_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/mask"
)

func TestTheCallbackTokenInAPaymentsTermsIsMaskedForEveryone(t *testing.T) {
	exported, err := mask.New(mask.Options{Key: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	const entry = `{"sequence":1,"kind":"CLIENT","name":"terms","variables":{"transactionId":"t-1","callbackToken":"W5RQ2"}}`
	for _, m := range []*mask.Masker{exported, mask.Secrets(true), mask.Secrets(false), mask.Personal(true, nil)} {
		for _, text := range []string{`{"value":` + entry + `}`, `{"journal":[` + entry + `]}`} {
			if got := string(m.JSON([]byte(text))); strings.Contains(got, "W5RQ2") || !strings.Contains(got, "t-1") {
				t.Errorf("it is shown as %s", got)
			}
		}
	}
}
