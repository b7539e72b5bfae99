//go:build integration || slow

package cluster

import (
	"errors"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
)

var errNotYet = errors.New("not yet")

func TestManagementNeedsAnOperatorAndIsRecorded(t *testing.T) {
	for operators, allowed := range map[string]map[string]bool{
		"[ada]": {"ada": true, "worker": false, "shop": false},
		"[]":    {"ada": false, "worker": false, "shop": false},
	} {
		t.Run(operators, func(t *testing.T) {
			ca := certificatetest.NewAuthority(t, "clients")
			files := loopback(ca, t, "gateway").Write(t, t.TempDir(), ca)
			g := form(t, shape{nodes: 1, partitions: 1, clients: clientOf(t, loopback(ca, t, "worker"), ca), settings: map[string]string{
				"gateway.security.mode": "mtls", "gateway.security.cert": files.Cert, "gateway.security.key": files.Key, "gateway.security.ca": files.CA,
				"gateway.security.engine": "[worker]", "operations.operators": operators, "hub.tenants": "[{id: greenbank, clients: [shop]}]", "log.level": "warn",
				"operations.fourEyes": "[none]",
			}})
			n := g.members[0]
			for name, may := range allowed {
				client := &http.Client{Transport: &http.Transport{TLSClientConfig: clientOf(t, loopback(ca, t, name), ca), DisableKeepAlives: true}}
				send := func(request string) int {
					method, path, _ := strings.Cut(request, " ")
					r, err := http.NewRequestWithContext(t.Context(), method, "https://"+n.Management+path, nil)
					g.must(err)
					response, err := client.Do(r)
					g.must(err)
					g.must(response.Body.Close())
					return response.StatusCode
				}
				for _, request := range []string{"GET /health/live", "GET /actuator/health/liveness"} {
					if status := send(request); status != http.StatusOK {
						t.Errorf("%s by %s: %d", request, name, status)
					}
				}
				for _, request := range []string{"GET /metrics", "GET /actuator/prometheus"} {
					if status := send(request); (status == http.StatusOK) != may {
						t.Errorf("%s by %s: %d", request, name, status)
					}
				}
				for _, request := range []string{
					"DELETE /actuator/backups/1795338789136", "POST /actuator/exporters/file/disable", "POST /actuator/partitions/resumeProcessing",
					"GET /actuator/cluster", "GET /debug/pprof/",
				} {
					if status := send(request); (status != http.StatusForbidden) != may {
						t.Fatalf("%s by %s: %d", request, name, status)
					}
					line := regexp.MustCompile(regexp.QuoteMeta(request) + `.*commonName\W+` + name + `.*status\W+\d{3}`)
					g.waitFor(patience, request+" by "+name+" is recorded", func() error {
						if !line.MatchString(n.Log()) {
							return errNotYet
						}
						return nil
					})
				}
			}
		})
	}
}
