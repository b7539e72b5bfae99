package callback_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/callback"
)

// story is a payment of which the truth changes, and an engine that runs the callbacks about it as their flow does.
type story struct {
	t       *testing.T
	gateway *sdktest.Gateway
	rounds  map[sdk.OnceKey]map[string]any // variables of callback-delivery
	hashes  map[sdk.OnceKey]string
	ended   map[sdk.OnceKey]bool
	truth   callback.Status
	heard   []string
	ids     map[string]bool
}

func (s *story) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if s.rounds[once.OnceKey] != nil {
		if s.hashes[once.OnceKey] != string(once.BodyHash) {
			return sdk.Instance{}, false, sdk.ErrKeyReused
		}
		return sdk.Instance{}, false, nil
	}
	s.hashes[once.OnceKey] = string(once.BodyHash)
	text, err := json.Marshal(once.Variables)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	variables := map[string]any{}
	s.rounds[once.OnceKey] = variables
	return sdk.Instance{}, true, json.Unmarshal(text, &variables)
}

func (s *story) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	variables, known := s.rounds[key]
	if !known {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	text, err := json.Marshal(variables)
	return sdk.InstanceView{Variables: text, Ended: s.ended[key]}, err
}

func (s *story) Status(context.Context, string, string, string) (callback.Status, error) {
	return s.truth, nil
}

// is has the payment be in a state for a while, and every round that goes on look at it, the newest one first.
func (s *story) is(state contract.State, since time.Duration) *story {
	s.t.Helper()
	s.truth = callback.Status{State: state, Since: at.Add(-since), Answer: map[string]any{"transferState": state}}
	for _, key := range []string{"t-1#2", "t-1#1", "t-1"} {
		of := sdk.OnceKey{Tenant: "greenbank", API: callback.API, Key: key}
		variables := s.rounds[of]
		if variables == nil || s.ended[of] {
			continue
		}
		variables["request"] = contract.CallbackQuestion{Tenant: "greenbank", API: "transfer", Key: "t-1", Told: variables["told"].(string)}
		text, err := json.Marshal(variables)
		if err != nil {
			s.t.Fatal(err)
		}
		end := s.gateway.Await(s.t, s.gateway.Add(&gatewaypb.ActivatedJob{Type: contract.JobCallbackCheck, Retries: 3, Variables: string(text)}), "completed", "error", "incident", "waiting")
		var answer contract.Answer[contract.CallbackNews]
		if err := json.Unmarshal([]byte(end.Variables), &answer); err != nil {
			s.t.Fatalf("%+v: %v", end, err)
		}
		news := answer.Result
		variables["news"], s.ended[of] = news, news.Final
		if !news.Tell {
			continue
		}
		variables["told"] = news.EventID
		if s.ids[news.EventID] || !strings.Contains(news.Body, fmt.Sprintf(`"eventId":%q,"eventNumber":%d,`, news.EventID, news.Number)) {
			s.t.Errorf("told under the id of another event, or without its number: %s", news.Body)
		}
		s.ids[news.EventID] = true
		s.heard = append(s.heard, fmt.Sprint(news.Number, " ", state))
	}
	return s
}

// changes says that something came about the payment after its end, twice, as jobs do that are done again.
func (s *story) changes(change contract.Change) *story {
	s.t.Helper()
	for range 2 {
		if err := callback.Again(s.t.Context(), s, contract.EndedPayment{Tenant: "greenbank", TransactionID: "t-1"}, change); err != nil {
			s.t.Fatal(err)
		}
	}
	return s
}

// The caller of a payment hears of every change of its truth once, in order, and of nothing else.
func TestWhatACallerHearsAfterTheEnd(t *testing.T) {
	const moment, long = time.Second, time.Hour
	for name, c := range map[string]struct {
		happens func(*story)
		hears   string
	}{
		"the payer is debited after all": {
			func(s *story) {
				s.is(contract.Aborted, long).changes(contract.ChangeLateSuccess).is(contract.InDoubt, moment).is(contract.Committed, moment).is(contract.Committed, long)
			},
			"1 ABORTED, 2 COMMITTED",
		},
		"the late credit is reversed at once: nothing has changed": {
			func(s *story) {
				s.is(contract.Aborted, long).changes(contract.ChangeLateSuccess).is(contract.InDoubt, moment).is(contract.Aborted, moment)
			},
			"1 ABORTED",
		},
		"a person takes long, and then another message counts after all": {
			func(s *story) {
				s.is(contract.Aborted, long).changes(contract.ChangeLateSuccess).is(contract.InDoubt, long).is(contract.InDoubt, long).is(contract.Aborted, long)
				s.changes(contract.ChangeSettlement).is(contract.InDoubt, long).is(contract.Committed, long)
			},
			"1 ABORTED, 2 IN_DOUBT, 3 ABORTED, 4 IN_DOUBT, 5 COMMITTED",
		},
		"a success comes after its hold was released": {
			func(s *story) {
				s.is(contract.InDoubt, long).changes(contract.ChangeRelease).is(contract.Aborted, long).is(contract.Aborted, long)
				s.changes(contract.ChangeLateSuccess).is(contract.Committed, long)
			},
			"1 IN_DOUBT, 2 ABORTED, 3 COMMITTED",
		},
		"it changed before the first callback": {
			func(s *story) {
				s.is(contract.Reserved, long).changes(contract.ChangeLateSuccess).is(contract.InDoubt, long).is(contract.Committed, long).is(contract.Committed, long)
			},
			"1 IN_DOUBT, 2 COMMITTED",
		},
	} {
		t.Run(name, func(t *testing.T) {
			gateway, client := sdktest.NewGateway(t)
			s := &story{t: t, gateway: gateway, rounds: map[sdk.OnceKey]map[string]any{}, hashes: map[sdk.OnceKey]string{}, ended: map[sdk.OnceKey]bool{}, ids: map[string]bool{}}
			defer sdktest.Run(t, client, callback.Check(s, s, clock))()
			s.changes(contract.ChangeLateSuccess) // nobody asked to be called back yet
			if len(s.rounds) != 0 {
				t.Error("somebody is called back who did not ask for it")
			}
			once := callback.Once("callback-delivery", "greenbank", contract.CallbackOrder{API: "transfer", TransactionID: "t-1", URL: "https://example.com"})
			if _, _, err := s.CreateOnce(t.Context(), once); err != nil {
				t.Fatal(err)
			}
			c.happens(s)
			if heard := strings.Join(s.heard, ", "); heard != c.hears {
				t.Errorf("heard %s, want %s", heard, c.hears)
			}
			for key := range s.rounds {
				if !s.ended[key] {
					t.Errorf("%s goes on", key.Key)
				}
			}
		})
	}
}
