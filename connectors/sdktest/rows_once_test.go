//go:build integration || slow

package sdktest_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
)

type message struct {
	Text string `json:"text"`
}

// texting returns a connector for a target without keys. One that is not careful takes silence as a request that was not sent.
func texting(isCareful bool) sdktest.Subject {
	handlers := func(s sdktest.Setup) []sdk.Handler {
		client := &http.Client{Timeout: s.CallTimeout}
		send := func(ctx context.Context, job sdk.Job[message]) sdk.MaybeUnknown[message] {
			if isCareful {
				if err := job.AnnounceOnce(ctx); err != nil {
					return sdk.Unknown[message](err)
				}
			}
			response, err := client.Post(s.Target.URL()+"/payments", "text/plain", nil)
			if err != nil {
				return sdk.Unknown[message](err)
			}
			defer response.Body.Close()
			return sdk.Done(job.Variables)
		}
		resolve := func(context.Context, sdk.Job[message]) sdk.MaybeUnknown[message] {
			if isCareful {
				return sdk.Fatal[message](errors.New("it may have been sent"))
			}
			return sdk.NotSent[message](errors.New("there is no trace of it"))
		}
		return []sdk.Handler{sdk.HandleResolving("sms", resolve, sdk.Resolving[message, message]{Do: send}, s.Options()...)}
	}
	return sdktest.Subject{JobType: "sms", Variables: `{"text":"hello"}`, AtMostOnce: true, Start: sdktest.InProcess(handlers)}
}

func TestTheKitFindsASecondRequestToATargetWithoutKeys(t *testing.T) {
	for _, row := range sdktest.Rows() {
		if !slices.Contains([]string{"lost answer", "rejected repeat", "crash after the call", "lock expiry"}, row.Name) {
			continue
		}
		t.Run(row.Name, func(t *testing.T) {
			t.Parallel()
			if err := row.Check(texting(true)); err != nil {
				t.Error(err)
			}
			if row.Check(texting(false)) == nil {
				t.Error("a connector that sends again has passed")
			}
		})
	}
}
