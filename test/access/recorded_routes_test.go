package access

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

var (
	// hubChange matches the routes of the hub's APIs that have a writing method. The engine's commands have tests of their own.
	hubChange = regexp.MustCompile(`^(POST|PUT|PATCH|DELETE) /(v1|api|channel|batch)`)
	fileRoute = regexp.MustCompile(`^GET .*\.(csv|xlsx)$`)
)

func TestEveryChangeAndDownloadIsRecordedWithItsActor(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := start(t, newProvider(t), "--exporters", "[{kind: file, dir: "+dir+", payments: true}]") // as payhub init writes it
		send := func(request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body,
				"Authorization", h.tokenOfEveryRole(), "Platform-TenantId", "greenbank", "Idempotency-Key", "recorded")
		}
		const withoutData = "GET /api/v1/batches/template.csv"
		var records []string
		for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
			changes := hubChange.MatchString(pattern) && !readsOnly.MatchString(pattern) && !slices.Contains(auth.Starts, pattern)
			if !changes && (!fileRoute.MatchString(pattern) || pattern == withoutData) {
				continue
			}
			request := requestFor(pattern)
			send(request, "?")
			what := strings.ReplaceAll(regexp.QuoteMeta(request), "/1", `/(1|\*\*\*)`)
			records = append(records, `"who":"root","via":"token","what":"`+what+`","remote":"[^"]+","outcome":"completed","status":"\d+"`)
		}
		h.want(http.StatusCreated, send("POST /v1/payments", orderToBlue("1")))
		webhook := h.want(http.StatusCreated, send("POST /v1/webhooks", `{"url":"`+hubtest.NewServer(t, http.NotFoundHandler()).URL+`"}`))
		h.wantExported(dir, append(records, `"createdBy":"token:root"`, "created /v1/webhooks/"+webhook.field("id"))...)
	})
}
