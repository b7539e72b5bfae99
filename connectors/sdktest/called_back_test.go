//go:build integration || slow

package sdktest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk/inbound"
	"github.com/payhub/payhub/connectors/sdktest"
)

// acme is a connector's way back as the SDK makes it. Its faults are set in the tests.
type acme struct {
	starts int
	key    func(starts int) byte
	read   inbound.Read
	around func(http.Handler) http.Handler
}

func (a *acme) start(hub string) (http.Handler, string) {
	a.starts++
	c, err := inbound.New(inbound.Options{
		Rail: "acme", URL: "https://connector.example", Key: bytes.Repeat([]byte{a.key(a.starts)}, 32), Hub: hub,
		Client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
	})
	if err != nil {
		panic(err)
	}
	return a.around(c.Handler(a.read)), c.URL(inbound.About{Tenant: "greenbank", Message: "acme-answer", Key: "t-1"})
}

func sound() *acme {
	return &acme{
		key:    func(int) byte { return 'k' },
		read:   func(_ *http.Request, _ inbound.About, body []byte) (any, error) { return json.RawMessage(body), nil },
		around: func(h http.Handler) http.Handler { return h },
	}
}

func TestCallbacksOfTheSDKKeepTheContract(t *testing.T) {
	if err := (sdktest.CalledBack{Start: sound().start, Method: http.MethodPost, Body: `{"state":"PAID"}`}).Check(); err != nil {
		t.Error(err)
	}
}

func TestBrokenCallbacksAreCaught(t *testing.T) {
	always := func(http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) })
	}
	for _, c := range []struct {
		fault string
		put   func(*acme)
		found string
	}{
		{"its key is made at the start", func(a *acme) { a.key = func(starts int) byte { return byte(starts) } }, "after a restart"},
		{"it answers before anybody has the message", func(a *acme) { a.around = always }, "will not call again"},
		{"it adds to each callback what changes", func(a *acme) {
			calls := 0
			a.read = func(*http.Request, inbound.About, []byte) (any, error) {
				calls++
				return map[string]string{"received": fmt.Sprint(calls)}, nil
			}
		}, "cannot detect the duplicate"},
		{"it looks at no code", func(a *acme) {
			var told string
			a.around = func(h http.Handler) http.Handler {
				return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if told == "" {
						told = r.URL.Path
					}
					if strings.HasPrefix(r.URL.Path, told[:len(told)-1]) {
						r.URL.Path = told
					}
					h.ServeHTTP(w, r)
				})
			}
		}, "forged callback URL"},
	} {
		a := sound()
		c.put(a)
		err := sdktest.CalledBack{Start: a.start, Method: http.MethodPost, Body: `{"state":"PAID"}`}.Check()
		if err == nil || !strings.Contains(err.Error(), c.found) {
			t.Errorf("%s: %v", c.fault, err)
		}
	}
}
