package action

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// probe is a kind whose effect a test sets. It counts its runs.
type probe struct {
	Engine
	effect    contract.ActionEffect
	effectErr error
	runs      int
	variables []byte
}

func (p *probe) kind() Kind[struct{}] {
	return Kind[struct{}]{
		Rules: Rules{Name: "probe", Needs: auth.Money, Approval: Always, Restore: Lost, Moves: Money},
		Plan:  func(context.Context, Caller, struct{}) (Plan, error) { return Plan{}, nil },
		Effect: func(context.Context, contract.OperatorAction) (Effect, error) {
			return Effect{ActionEffect: p.effect}, p.effectErr
		},
		Run: func(context.Context, contract.OperatorAction, contract.ActionTarget) (contract.ActionItem, error) {
			p.runs++
			return Succeeded("done"), nil
		},
	}
}

func (p *probe) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, nil
}

func (p *probe) SetVariables(_ context.Context, _ int64, variables any) (err error) {
	p.variables, err = json.Marshal(variables)
	return err
}

func TestAnIncompleteKindIsNotRegistered(t *testing.T) {
	for _, field := range []string{"Name", "Needs", "Approval", "Restore", "Moves", "Plan", "Effect", "Run"} {
		kind := new(probe).kind()
		reflect.ValueOf(&kind).Elem().FieldByName(field).SetZero()
		if err := New(Dependencies{}).Register(kind); err == nil || !strings.HasSuffix(err.Error(), "has no "+field) {
			t.Errorf("without %s: %v", field, err)
		}
	}
	if err := New(Dependencies{}).Register(new(probe).kind(), new(probe).kind()); err == nil {
		t.Error("a kind was registered twice")
	}
}

func effectOf(account, amount, attempt, warning string) contract.ActionEffect {
	return contract.ActionEffect{
		Movements: []contract.EffectMovement{{To: contract.EffectParty{Account: account}, Amount: contract.Amount{Value: amount}}},
		Attempts:  []string{attempt},
		Warnings:  []contract.EffectWarning{{Code: warning}},
	}
}

func approved(shown *contract.ActionEffect) (in jobInput) {
	in.Action = contract.OperatorAction{Kind: "probe", Approval: true, TypedEffect: shown, Targets: []contract.ActionTarget{{}}}
	return in
}

func (p *probe) deliver(t *testing.T, in jobInput) (contract.ActionResult, error) {
	t.Helper()
	s := New(Dependencies{Engine: p})
	if err := s.Register(p.kind()); err != nil {
		t.Fatal(err)
	}
	return s.confirmAndRun(t.Context(), in)
}

func TestAnApprovalLapsesIfItsEffectHasChanged(t *testing.T) {
	shown := effectOf("a", "1", "credit", "pending")
	for want, p := range map[string]*probe{
		"accounts or amounts":     {effect: effectOf("b", "1", "credit", "pending")},
		"its accounts or amounts": {effect: effectOf("a", "2", "credit", "pending")},
		"its attempts":            {effect: effectOf("a", "1", "credit-2", "pending")},
		"its warnings":            {effect: effectOf("a", "1", "credit", "no-receipt")},
		"nothing is left":         {effect: shown, effectErr: Conflict("", "nothing is left")},
	} {
		result, err := p.deliver(t, approved(&shown))
		if err != nil || p.runs > 0 || result.Outcome != contract.ActionFailed || !strings.Contains(result.Items[0].Detail, want) {
			t.Errorf("%s: %+v after %d runs: %v", want, result, p.runs, err)
		}
	}
}

func TestAnEffectThatCannotBeComputedNeitherRunsNorLapses(t *testing.T) {
	p := &probe{effectErr: errors.New("the store is down")}
	if result, err := p.deliver(t, approved(&contract.ActionEffect{})); err == nil || p.runs > 0 {
		t.Errorf("%+v after %d runs: %v", result, p.runs, err)
	}
}

func TestARepeatedJobDoesNotLapseByItsOwnEffect(t *testing.T) {
	p := &probe{effect: effectOf("a", "1", "credit", "pending")}
	in := approved(new(p.effect))
	for range 2 {
		if result, err := p.deliver(t, in); err != nil || result.Outcome != contract.ActionDone {
			t.Fatalf("%+v: %v", result, err)
		}
		p.effectErr = Conflict("", "nothing is left")
		if err := json.Unmarshal(p.variables, &in); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnActionOfAnEarlierReleaseKeepsItsOwnChecks(t *testing.T) {
	p := &probe{effectErr: Conflict("", "nothing is left")}
	if result, err := p.deliver(t, approved(nil)); err != nil || result.Outcome != contract.ActionDone {
		t.Errorf("%+v: %v", result, err)
	}
}
