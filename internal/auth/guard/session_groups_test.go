package guard

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

func TestASessionKeepsItsGroupsAsFarAsTheyFit(t *testing.T) {
	s, err := newSessions(&provider{
		OIDC: OIDC{SessionKey: strings.Repeat("k", 32), IdleTimeout: time.Minute, MaxAge: time.Hour},
		policy: func() *auth.Policy {
			return &auth.Policy{Bindings: []auth.Binding{{Groups: []string{"approvers"}}}}
		},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	few := []string{"approvers", "reviewers"}
	many := slices.Clone(few)
	for i := range 500 {
		many = append(many, fmt.Sprint("department-", i))
	}
	for _, c := range []struct{ groups, want []string }{{few, few}, {many, few[:1]}} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		if err := s.sealSession(w, r, session{identity: identity{Groups: c.groups}}); err != nil {
			t.Fatal(err)
		}
		r.AddCookie(w.Result().Cookies()[0])
		var opened session
		if err := s.open(r, sessionCookie, &opened); err != nil || !slices.Equal(opened.Groups, c.want) {
			t.Errorf("of %d groups the session has %v, want %v (%v)", len(c.groups), opened.Groups, c.want, err)
		}
	}
}
