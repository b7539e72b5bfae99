//go:build integration || slow

package access

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// exported returns what a file exporter has written.
func (h *hub) exported(dir string) string {
	var stream strings.Builder
	h.must(filepath.WalkDir(dir, func(path string, _ os.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // a folder has none
		stream.Write(content)
		return nil
	}))
	return stream.String()
}

func (h *hub) wantExported(dir string, patterns ...string) {
	h.t.Helper()
	time.Sleep(15 * time.Second)
	stream := h.exported(dir)
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(stream) {
			h.t.Errorf("the stream lacks %s", pattern)
		}
	}
}

func (h *hub) apikey(args ...string) (out string) {
	h.t.Helper()
	out, code := h.command(nil, append(append([]string{"apikey"}, args...), "--file", h.keyFile())...)
	if code != 0 {
		h.t.Fatal(out)
	}
	time.Sleep(11 * time.Second)
	return out
}

func TestAuditStreamHasWhoDidWhat(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := start(t, newProvider(t), "--exporters", "[{kind: file, dir: "+dir+"}]", "--operations.fourEyes", "refund")
		user := func(name, group, request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+h.idp.Token(name, group))
		}
		transaction, _ := h.pay("first")
		refund := h.want(http.StatusAccepted, user("ada@bank.example", "operator",
			"POST /api/v1/transfers/"+transaction+"/refund", `{"reason":"test"}`))
		h.want(http.StatusOK, user("4000123456", "approver",
			"POST /api/v1/actions/"+refund.field("action", "id")+"/approve", `{"reason":"test"}`))
		h.want(http.StatusOK, user("ada@bank.example", "operator", "GET /api/v1/transfers.csv", ""))
		h.want(http.StatusOK, h.as("channel", "POST /v2/process-instances",
			`{"processDefinitionId":"payment-between-accounts","variables":{"tenantId":"greenbank"}}`))
		key := h.apikey("create", "remote", "--role", "hub")
		_, err := h.dial(sdk.WithToken(key)).Deploy(t.Context(), sdk.Resource{Name: "letter.bpmn", Content: []byte(model)})
		h.must(err)
		h.apikey("revoke", "remote")
		h.wantExported(dir,
			`by\\":\\"ada@bank.example`, `by\\":\\"4000123456`, `"who":"4000123456"`,
			`"who":"ada@bank.example","via":"token","what":"GET /api/v1/transfers.csv"`,
			`"who":"channel","via":"token","what":"[^"]*CreateProcessInstance payment-between-accounts"`,
			`"who":"key:remote","via":"key","what":"[^"]*DeployResource"`,
			`"what":"API key `+key[:12]+` of remote added"`, `"what":"API key `+key[:12]+` of remote revoked"`)
		if strings.Contains(h.exported(dir), key[13:]) {
			t.Error("the stream has the key")
		}
	})
}

func TestRebindingIsAudited(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir, file := t.TempDir(), filepath.Join(t.TempDir(), "payhub.yaml")
		bind := func(hooks string) {
			if err := os.WriteFile(file, []byte("hub: {tenants: [{id: greenbank, hooks: "+hooks+"}, bluebank, redbank]}"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		bind("{payer: {screening: {process: review}}}")
		h := startWith(t, newProvider(t), "--config", file, "--exporters", "[{kind: file, dir: "+dir+"}]")
		time.Sleep(time.Second)
		bind("{}")
		h.wantExported(dir, `"what":"bindings of greenbank at start".*payer.screening=review`, `"what":"bindings of greenbank changed"`)
	})
}

func TestDisablingAnExporterIsApprovedAndIsItsLastRecord(t *testing.T) {
	for _, fourEyes := range []string{"[]", "[refund]"} {
		hubtest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			h := start(t, newProvider(t), "--exporters", "[{kind: file, dir: "+dir+"}]", "--operations.fourEyes", fourEyes)
			disable := func() response {
				return h.send(http.DefaultClient, h.Management, "POST /actuator/exporters/file/disable",
					"", "Authorization", "Bearer "+h.idp.Token("administrator"))
			}
			if fourEyes != "[]" {
				h.approve(h.held(h.want(http.StatusConflict, disable()).body))
			}
			h.want(http.StatusAccepted, disable())
			h.wantExported(dir, `"who":"administrator","via":"token","what":"POST /actuator/exporters/file/disable"`)
		})
	}
}

func TestAChannelCannotStartAPaymentPastTheHooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		h.deployLocalTransfer()
		var definitions []string
		testkit.Eventually(t, "the flow is listed", func() bool {
			definitions = h.as("viewer", "POST /v2/process-definitions/search",
				`{"filter":{"processDefinitionId":"local-transfer"}}`).values("processDefinitionKey")
			return len(definitions) > 0
		})
		for _, body := range []string{
			`{"processDefinitionId":"local-transfer","variables":{"tenantId":"greenbank"}}`,
			`{"processDefinitionId":"local-transfer","variables":{"tenantId":"greenbank","TenantId":"redbank"}}`,
			`{"processDefinitionId":"local-transfer","variables":{"tenantId":"redbank","payeeTenantId":"bluebank"},"awaitCompletion":true}`,
			`{"processDefinitionKey":"` + definitions[0] + `","variables":{"tenantId":"greenbank"}}`,
		} {
			if got := h.as("channel", "POST /v2/process-instances", body); got.status != http.StatusForbidden {
				t.Errorf("%s: %d %s", body, got.status, got.body)
			}
		}
		worker := h.dial(sdk.WithToken(h.idp.Token("core", "worker", "ams-worker", "channel")))
		payment := sdk.Once{
			OnceKey: sdk.OnceKey{Key: "a"}, BodyHash: []byte{1}, ProcessID: "local-transfer", Variables: map[string]string{"tenantId": "greenbank"},
		}
		carrier := sdk.Once{OnceKey: sdk.OnceKey{Key: "b"}, BodyHash: []byte{1}, ProcessID: "receipt", Companions: []sdk.Once{payment}}
		for _, once := range []sdk.Once{payment, carrier} {
			if _, _, err := worker.CreateOnce(t.Context(), once); err == nil || !strings.Contains(err.Error(), "payment API") {
				t.Errorf("CreateOnce of %s: %v", once.ProcessID, err)
			}
		}
		h.want(http.StatusOK, h.as("worker", "POST /v2/process-instances",
			`{"processDefinitionId":"receipt","variables":{"tenantId":"greenbank"}}`))
	})
}

func TestEachRoleCanDoItsJob(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		transaction, _ := h.pay("first")
		if out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("operator")},
			"transfer", "show", transaction); !strings.Contains(out, ": COMMITTED") {
			t.Errorf("an operator's transfer show: %s", out)
		}
		const reason, deletion = `{"reason":"test"}`, "POST /v2/resources/1/deletion"
		other := h.want(http.StatusAccepted, h.as("operator", "POST /api/v1/transfers/"+transaction+"/refund", reason)).field("action", "id")
		own := h.held(h.as("deployer", deletion, "{}").body)
		time.Sleep(2 * time.Second)
		if listed := h.want(http.StatusOK, h.as("deployer", "GET /api/v1/actions", "")).body; !strings.Contains(listed, own) ||
			strings.Contains(listed, other) {
			t.Errorf("a deployer lists %s", listed)
		}
		h.want(http.StatusOK, h.as("deployer", "GET /api/v1/actions/"+own, ""))
		h.want(http.StatusNotFound, h.as("deployer", "GET /api/v1/actions/"+other, ""))
		h.want(http.StatusForbidden, h.as("deployer", "POST /api/v1/actions/"+other+"/refuse", reason))
		h.want(http.StatusOK, h.as("deployer", "POST /api/v1/actions/"+own+"/refuse", reason))
	})
}

func TestOwnerCannotApproveTheirKey(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		h.apikey("create", "by-subject", "--role", "deployer", "--owner", "id-ada")
		for _, key := range []string{h.apikey("create", "by-name", "--role", "deployer", "--owner", "ada"), h.apikey("rotate", "by-subject")} {
			id := h.held(h.send(http.DefaultClient, h.HTTP, "POST /v2/resources/1/deletion", "{}", "Authorization", "Bearer "+key).body)
			h.want(http.StatusConflict, h.withToken("ada", map[string]any{"groups": "approver"},
				"POST /api/v1/actions/"+id+"/approve", `{"reason":"mine"}`))
			h.approve(id)
		}
	})
}
