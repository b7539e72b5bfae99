//go:build integration || slow

package sdktest_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
)

type account struct {
	ID string `json:"id" required:"true"`
}

// lookup is a read-only connector. It calls the target unless local is set.
func lookup(local bool) sdktest.Subject {
	handlers := func(s sdktest.Setup) []sdk.Handler {
		client := &http.Client{Timeout: s.CallTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
		return []sdk.Handler{sdk.Handle("bank.lookup", func(_ context.Context, j sdk.Job[account]) sdk.Outcome[account] {
			if local {
				return sdk.Done(j.Variables)
			}
			response, err := client.Get(s.Target.URL() + "/accounts/" + j.Variables.ID)
			if err != nil {
				return sdk.NotSent[account](err)
			}
			defer response.Body.Close()
			var found account
			if err := json.NewDecoder(response.Body).Decode(&found); err != nil {
				return sdk.NotSent[account](err)
			}
			return sdk.Done(found)
		}, s.Options()...)}
	}
	return sdktest.Subject{JobType: "bank.lookup", Variables: `{"id":"7"}`, ReadOnly: true, Start: sdktest.InProcess(handlers)}
}

func rowNamed(name string) sdktest.Row {
	rows := sdktest.Rows()
	return rows[slices.IndexFunc(rows, func(r sdktest.Row) bool { return r.Name == name })]
}

func TestReadOnlyConnectors(t *testing.T) {
	described := lookup(false)
	described.Target = func() (sdktest.Target, error) {
		api, err := sdktest.Protocol{Read: sdktest.AskRequest{Method: "GET", Path: "/accounts/{key}"}, Done: []byte(`{"id":"{key}"}`)}.API()
		if err != nil {
			return nil, err
		}
		return sdktest.NewTarget(api)
	}
	for name, c := range map[string]struct {
		subject sdktest.Subject
		passes  int
	}{"default target": {lookup(false), 10}, "described target": {described, 10}, "no target": {lookup(true), 4}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			passed := 0
			failures := sdktest.Probe(c.subject, sdktest.Rows(), func(_ sdktest.Row, err error) {
				if err == nil {
					passed++
				}
			})
			if len(failures) > 0 || passed != c.passes {
				t.Errorf("%d rows passed, want %d; failures: %v", passed, c.passes, failures)
			}
		})
	}
}

func TestAnUndeclaredReadOnlyConnectorGetsAHint(t *testing.T) {
	s := lookup(true)
	s.ReadOnly = false
	if err := rowNamed("crash after the call").Check(s); err == nil || !strings.Contains(err.Error(), "set readOnly") {
		t.Errorf("got %v", err)
	}
}

// A target that needs longer than the short timeout stands for a stalled machine.
func TestAStallFailsNoRow(t *testing.T) {
	t.Parallel()
	s := (&bank{}).subject()
	s.Target = func() (sdktest.Target, error) {
		return sdktest.NewTarget(sdktest.API{Done: func(w http.ResponseWriter, key string) {
			time.Sleep(1200 * time.Millisecond)
			sdktest.Payments().Done(w, key)
		}})
	}
	if err := rowNamed("lost answer").Check(s); err != nil {
		t.Error(err)
	}
}

func TestAFailureUnderTheShortTimeoutIsRepeatedWithALongerOne(t *testing.T) {
	s := lookup(true)
	s.Start = sdktest.InProcess(func(setup sdktest.Setup) []sdk.Handler {
		return []sdk.Handler{sdk.Handle(s.JobType, func(_ context.Context, j sdk.Job[account]) sdk.Outcome[account] {
			if setup.CallTimeout <= time.Second {
				return sdk.Fatal[account](errors.New("timed out before the request was sent"))
			}
			return sdk.Done(j.Variables)
		})}
	})
	if err := rowNamed("slow answer past the deadline").Check(s); err != nil {
		t.Error(err)
	}
}
