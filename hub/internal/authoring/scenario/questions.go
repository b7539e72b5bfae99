package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/payhub/payhub/hub/internal/orders/asks"
	"github.com/payhub/payhub/internal/payment"
)

// confirmation is a caller's response to a flow's question.
type confirmation struct {
	OTP string `yaml:"otp"`
	By  string `yaml:"by"`
}

// UnmarshalYAML implements yaml.NodeUnmarshaler. It also accepts true, as the payment API does.
func (c *confirmation) UnmarshalYAML(node ast.Node) error {
	value, isBool := node.(*ast.BoolNode)
	switch {
	case !isBool:
		type plain confirmation
		return yaml.NodeToValue(node, (*plain)(c), yaml.Strict())
	case !value.Value:
		return errors.New("confirm cannot be false: to leave a question open, advance to its timer")
	}
	return nil
}

// question is an open one, with its payment.
type question struct {
	payment.Question
	of *payment.Payment
}

// questions returns those of all payments, oldest first.
func (r *run) questions(ctx context.Context) (open []question) {
	for _, p := range r.payments(ctx) {
		for _, q := range payment.OpenQuestions(p.Payment) {
			open = append(open, question{q, p.Payment})
		}
	}
	return open
}

// confirm responds to the oldest open question, as the side that it asks.
func (r *run) confirm(ctx context.Context, with confirmation) error {
	open := r.questions(ctx)
	switch {
	case len(open) == 0:
		return errors.New("no flow asks a question, so there is nothing to confirm")
	case (open[0].Type == payment.AskOTP) != (with.OTP != ""):
		return fmt.Errorf("the question %s is of the type %s: only the type otp takes an otp, and it needs one", open[0].Name, open[0].Type)
	}
	return asks.Respond(ctx, r.client, open[0].of.Terms, open[0].Question, with.OTP, cmp.Or(with.By, defaultCaller))
}

func (r *run) checkQuestions(ctx context.Context, want *[]string) []string {
	if want == nil {
		return nil
	}
	var got []string
	for _, q := range r.questions(ctx) {
		got = append(got, q.Name)
	}
	if !slices.Equal(got, *want) {
		return []string{fmt.Sprintf("the open questions are %v, want %v", got, *want)}
	}
	return nil
}
