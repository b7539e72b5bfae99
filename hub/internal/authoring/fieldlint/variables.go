package fieldlint

import (
	"maps"
	"slices"
	"sync"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// variables has the shapes of variables by name. They come from the Go types that the hub writes, so a new field needs no change here.
// A new variable needs one line.
type variables map[string]*schema.Schema

// anything is the shape of a variable about which nothing is known.
var anything = &schema.Schema{}

// ofFlow returns what the hub sets in a payment's flow.
func ofFlow() variables {
	return variables{
		contract.VarTransactionID:  schema.For[string](),
		contract.VarTenant:         schema.For[string](),
		contract.VarPayeeTenant:    schema.For[string](),
		contract.VarPayer:          schema.For[contract.Party](),
		contract.VarPayee:          schema.For[contract.Party](),
		contract.VarAmount:         schema.For[contract.Amount](),
		contract.VarPrepared:       schema.For[contract.Prepared](),
		contract.VarPaymentOutcome: withStates(schema.For[contract.PaymentOutcome]()),
		contract.VarStartedPayment: withStates(schema.For[contract.StartedPayment]()),
	}
}

// withFacts adds the variables of the balance and tally tasks that a flow has. In any other flow, a worker may use those names.
func withFacts(known variables, p *bpmn.Process) variables {
	for _, e := range p.Elements {
		if e.Task == nil || e.Task.Type == nil {
			continue
		}
		switch e.Task.Type.Text() {
		case contract.JobPaymentBalance:
			known[contract.VarBalance] = schema.For[contract.Balance]()
		case contract.JobPaymentTally:
			known[contract.VarTally] = schema.For[contract.Tally]()
		}
	}
	return known
}

// ofHook returns all variables with which the process of a hook starts.
func ofHook(hook string) variables {
	subject := withStates(schema.For[payment.Event]())
	if hook != contract.HookNotification {
		// A process gets the whole instruction, and a decision only the part that the sample has.
		subject = with(shapeOf(hooks.SamplePayment()), variables{
			"instruction": schema.For[contract.Instruction](), hooks.FieldFees: object(nil), // Only a tenant's settings have the ids.
		})
	}
	return variables{"payment": subject, "role": oneOf(contract.RolePayer, contract.RolePayee), record.StrictVariable: anything}
}

// restHandler saves building the handler's schemas for each task.
var restHandler = sync.OnceValue(func() sdk.Handler { return http.Handlers(http.Options{})[0] })

// ofResponse returns what the headers of a REST task can read of its response.
func ofResponse() variables {
	fields := variables{"document": anything} // Camunda's, which is always null here
	for _, f := range restHandler().Output().Properties {
		fields[f.Name] = f.Schema
	}
	return fields
}

// ofError returns what only an errorExpression can read.
func ofError() variables {
	text := schema.For[string]()
	return variables{
		"error": object(variables{"code": text, "message": text, "type": text, "variables": anything}),
		"job":   anything,
	}
}

func withStates(s *schema.Schema) *schema.Schema {
	return with(s, variables{"state": oneOf(contract.Received, contract.Reserved, contract.Committed, contract.Aborted, contract.InDoubt)})
}

func oneOf[T ~string](values ...T) *schema.Schema {
	s := &schema.Schema{Type: "string"}
	for _, value := range values {
		s.Enum = append(s.Enum, string(value))
	}
	return s
}

func object(fields variables) *schema.Schema {
	s := &schema.Schema{Type: "object"}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		s.Properties = append(s.Properties, schema.Field{Name: name, Schema: fields[name]})
	}
	return s
}

// with returns an object with further or other fields.
func with(s *schema.Schema, changes variables) *schema.Schema {
	fields := fieldsOf(s)
	maps.Copy(fields, changes)
	return object(fields)
}

func fieldsOf(s *schema.Schema) variables {
	fields := variables{}
	for _, f := range s.Properties {
		fields[f.Name] = f.Schema
	}
	return fields
}

// shapeOf describes a sample that has a value in every field.
func shapeOf(sample any) *schema.Schema {
	switch sample := sample.(type) {
	case string:
		return schema.For[string]()
	case map[string]any:
		fields := variables{}
		for name, value := range sample {
			fields[name] = shapeOf(value)
		}
		return object(fields)
	}
	return anything
}
