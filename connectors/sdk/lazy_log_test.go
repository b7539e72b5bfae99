package sdk

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/gatewaypb"
)

func TestALazyLogWritesWhatAnEagerOneDoes(t *testing.T) {
	written := func(with func(*slog.Logger, ...any) *slog.Logger) string {
		var out strings.Builder
		withoutTime := func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}
		log := with(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: withoutTime})), "jobKey", 7)
		log.Debug("below the level")
		log.Info("plain", "a", 1)
		log.With("b", 2).Warn("with more")
		log.WithGroup("g").Error("in a group", "c", 3)
		return out.String()
	}
	got, want := written(withLazily), written((*slog.Logger).With)
	if got != want || strings.Count(got, "jobKey=7") != 3 {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestALogLineNamesItsPaymentAndTrace(t *testing.T) {
	const traceID = "0af7651916cd43dd8448eb211c80319c"
	for variables, want := range map[string]string{
		`{"transactionId":"t-1","payment":7,"traceparent":"00-` + traceID + `-b7ad6b7169203331-01"}`: " transactionId=t-1 traceId=" + traceID,
		`{"payment":{"transactionId":"of-a-hook"},"traceparent":"x"}`:                                " transactionId=of-a-hook",
		`{"transactionId":"Ann Lee"}`: "",
	} {
		var out strings.Builder
		log := slog.New(Masking(slog.NewTextHandler(&out, nil)))
		withLazily(log, "", jobIDs{&gatewaypb.ActivatedJob{Variables: variables}}).Info("failed")
		if !strings.HasSuffix(out.String(), "msg=failed"+want+"\n") {
			t.Errorf("%s gives %s", variables, &out)
		}
	}
}
