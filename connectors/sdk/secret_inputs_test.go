package sdk_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/connectors/sdktest"
)

func TestSecretInputsHeader(t *testing.T) {
	t.Setenv("SDKTEST_T", "key") // too short to be redacted from the result
	g, client := sdktest.NewGateway(t)
	worker := client.NewWorker([]sdk.Handler{sdk.Handle("pay", func(_ context.Context, j sdk.Job[secretInput]) sdk.Outcome[out] {
		return sdk.Done(out{j.Variables.Token + j.Headers[sdk.HeaderSecretInputs]})
	})}, sdk.Secrets(secret.Env("SDKTEST_")), sdk.Logger(slog.New(slog.DiscardHandler)))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- worker.Run(ctx) }()
	defer func() { stop(); <-ended }()

	for _, c := range []struct{ header, token, state, want string }{
		{`{"/token":["R"]}`, "R", "completed", `"key"`},
		{`{"/token":["R"]}`, "RR", "completed", `"RR"`},
		{`{"/name":["R"]}`, "R", "completed", `"R"`},
		{`{"/token":["a{{*}}", "R{{*}}R"]}`, "RRR", "completed", `"keyRkey"`},
		{`{"/token":["R{{*}}R"]}`, "R", "completed", `"R"`},
		{`{"/token":["{{*}}/R/{{*}}"]}`, "a/R/R/b", "error", "repeats the model's secret reference"},
		{`["R"]`, "R", "incident", "header secretInputs must be a JSON object"},
		{`null`, "R", "incident", "list it in the task header secretInputs"}, // as on Zeebe
	} {
		fill := strings.NewReplacer("R", "{{secrets.T}}").Replace
		key := addWith(g, fill(`{"token":"`+c.token+`"}`), map[string]string{sdk.HeaderSecretInputs: fill(c.header)})
		if end := g.Await(t, key, "completed", "error", "incident"); end.State != c.state || !strings.Contains(end.Variables+end.Message, fill(c.want)) {
			t.Errorf("%s with %s: %+v, want %s with %s", c.token, c.header, end, c.state, c.want)
		}
	}
}
