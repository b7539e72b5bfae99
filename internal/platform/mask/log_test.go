package mask_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/mask"
)

// Where a machine listens is no personal data, where a person lives is.
func TestAddressesInLogs(t *testing.T) {
	for value, shown := range map[string]bool{
		"127.0.0.1:8080": true, "[::1]:8080": true, "payhub-0.payhub:26502": true,
		"12 High Street": false, "27710101999:1": false, "High Street:12a": false,
	} {
		var out strings.Builder
		slog.New(mask.Handler(slog.NewTextHandler(&out, nil), nil)).Info("here", "address", value)
		if got := strings.Contains(out.String(), value); got != shown {
			t.Errorf("%s: %s", value, out.String())
		}
	}
}

// Each kind of what is personal is found wherever it stands in a text, however the text around it looks.
func TestPersonalDataInTexts(t *testing.T) {
	for text, want := range map[string]string{
		"Bearer abcdefgh1": "****", "sent bEaReR  12345678 too": "sent **** too", "has eyJhbGciOi.J9.x in it": "has **** in it",
		"ask a@b.example": "ask ****ple", "call 2 77 10 1": "call 2 77 10 1", "call 2 77 10 10": "call **** 10", "2771010": "****010",
		"partition 2 waits 812 ms and allows 1000 ms": "partition 2 waits 812 ms and allows 1000 ms", "": "",
	} {
		if got := mask.Text(text); got != want {
			t.Errorf("%q becomes %q, expected %q", text, got, want)
		}
	}
}

func TestAJobsMessageAndCodeAreLoggedOnlyIfTheyCannotBeAName(t *testing.T) {
	var out strings.Builder
	log := slog.New(mask.Handler(slog.NewTextHandler(&out, nil), nil))
	log.Info("job not done", "code", "Ann", "message", "Ann is listed")
	log.Info("job not done", "code", "OVER_LIMIT")
	if got := out.String(); strings.Contains(got, "Ann") || !strings.Contains(got, "OVER_LIMIT") {
		t.Error(got)
	}
}
