package sdk

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// The job headers of Camunda's connector runtime that shape what becomes of a handler's answer. They are honoured as
// there, so that templates made for it work: resultVariable puts the answer under one name; resultExpression makes
// variables of it (FEEL; the answer's fields and, under response, the whole); errorExpression may turn an answer or an
// error (error.code, error.message, error.type) into bpmnError(code, message, variables) or jobError(message, variables,
// retries, retryBackoff); retryBackoff is an ISO-8601 duration between attempts. Without the first two an answer's
// fields become variables as they are.
const (
	HeaderResultVariable   = "resultVariable"
	HeaderResultExpression = "resultExpression"
	HeaderErrorExpression  = "errorExpression"
	HeaderRetryBackoff     = "retryBackoff"
)

// headerStrict is set by the engine in a strict process. An unknown name, a null field or a type error then raises an incident.
const headerStrict = "payhubStrict"

// maxErrorText is how much of an error's text an expression gets to see, as in Camunda's runtime.
const maxErrorText = 6000

// mapping is what a job's headers want.
type mapping struct {
	variable       string
	result, errors *feel.Program // nil is none
	backoff        time.Duration
	strict         bool
	only           bool            // without a variable or a result, the task sets no variable
	newEnv         func() feel.Env // of each evaluation
}

// MappedOnly makes a handler's tasks set only the variables that their headers map, as in Camunda's connector runtime.
// By default, the fields of an unmapped result become variables.
func MappedOnly() HandlerOption { return func(s *settings) { s.mappedOnly = true } }

// Expressions sets where the expressions of task headers get their time and randomness. The default is the machine's clock in UTC,
// which is the engine's zone.
func Expressions(newEnv func() feel.Env) WorkerOption { return func(w *Worker) { w.newEnv = newEnv } }

func currentEnv() feel.Env { return feel.Env{Now: time.Now().UnixMilli(), Seed: rand.Uint64()} }

// CompileHeader compiles the text of a resultExpression or an errorExpression as a worker does. It returns nil for a blank text.
func CompileHeader(header, text string) (*feel.Program, error) {
	text = strings.TrimSpace(text)
	if header == HeaderErrorExpression && text != "" {
		text = withErrorFunctions(text)
	}
	program, err := programs.get(text)
	if err != nil {
		return nil, fmt.Errorf("header %s: %w", header, err)
	}
	return program, nil
}

// mappingOf reads the headers. The error is the model's fault.
func mappingOf(headers map[string]string) (m mapping, err error) {
	if len(headers) == 0 {
		return m, nil
	}
	m.variable = strings.TrimSpace(headers[HeaderResultVariable])
	m.strict = headers[headerStrict] == "true"
	if m.result, err = CompileHeader(HeaderResultExpression, headers[HeaderResultExpression]); err != nil {
		return m, err
	}
	if m.errors, err = CompileHeader(HeaderErrorExpression, headers[HeaderErrorExpression]); err != nil {
		return m, err
	}
	if text := headers[HeaderRetryBackoff]; text != "" {
		d, err := feel.ParseDuration(text)
		if err != nil || d.Months != 0 {
			return m, fmt.Errorf("header %s: %q is not an ISO-8601 duration of days or less", HeaderRetryBackoff, text)
		}
		m.backoff = max(time.Duration(d.Days)*24*time.Hour+time.Duration(d.Seconds)*time.Second+time.Duration(d.Nanos), 0)
	}
	return m, nil
}

// apply shapes a verdict. An unknown outcome stays unknown, whatever the model says: nothing may be concluded from it.
func (m mapping) apply(v verdict, retries int32) verdict {
	if m.backoff > 0 && v.kind == kindNotSent && !v.asked {
		v.after = m.backoff
	}
	if v.kind == kindPending || v.kind == kindNotSent && v.marker.Unresolved {
		return v
	}
	result := v
	if v.kind == kindDone {
		result = m.mapResult(v)
	}
	if m.strict && result.kind != v.kind {
		return result // The errorExpression would only miss the variables, and hide the cause.
	}
	// After an error the result's names are missing by design, and the task does not complete anyway.
	m.strict = m.strict && v.kind == kindDone
	if m.errors != nil {
		if changed, mapped := m.mapError(v, m.errorExpressionScope(v, result, retries), retries); mapped {
			return changed
		}
	}
	return result
}

// mapResult makes the variables of an answer.
func (m mapping) mapResult(v verdict) verdict {
	if m.variable == "" && m.result == nil && !m.only {
		return v
	}
	variables := map[string]json.RawMessage{}
	if m.variable != "" {
		variables[m.variable] = json.RawMessage(orEmpty(v.variables))
	}
	if m.result != nil {
		text, err := m.evaluate(m.result, m.answerScope(v.variables))
		if err != nil {
			return fatal(fmt.Errorf("header %s: %w", HeaderResultExpression, err))
		}
		if string(text) != "null" && json.Unmarshal(text, &variables) != nil {
			return fatal(fmt.Errorf("header %s: its result is not a context", HeaderResultExpression))
		}
		if m.strict {
			m.dropCopiedNulls(variables)
		}
	}
	text, err := json.Marshal(variables)
	if err != nil {
		return fatal(err)
	}
	v.variables = string(text)
	return v
}

// dropCopiedNulls removes the null variables that a resultExpression such as =body has copied without naming them. A strict process then
// stops where it reads one, as it would at the null field.
func (m mapping) dropCopiedNulls(variables map[string]json.RawMessage) {
	env := m.newEnv()
	env.Observe = nil
	withoutResult, _ := m.result.Eval(&env, scope{}) // one that fails names nothing
	named, _ := withoutResult.AsContext()
	maps.DeleteFunc(variables, func(name string, value json.RawMessage) bool {
		_, isNamed := named.Get(name)
		return string(value) == "null" && !isNamed
	})
}

// mapError asks the errorExpression; mapped is false when it has nothing to say.
func (m mapping) mapError(v verdict, scope scope, retries int32) (out verdict, mapped bool) {
	if _, taken := scope.Lookup("error"); m.strict && !taken {
		scope.names["error"] = feel.Null
	}
	text, err := m.evaluate(m.errors, scope)
	if err != nil {
		return fatal(fmt.Errorf("header %s: %w", HeaderErrorExpression, err)), true
	}
	var e struct {
		Type         string          `json:"errorType"`
		Code         string          `json:"code"`
		Message      string          `json:"message"`
		Variables    json.RawMessage `json:"variables"`
		ErrorCode    string          `json:"errorCode"` // Camunda's names for code and message
		ErrorMessage string          `json:"errorMessage"`
		Retries      *int32          `json:"retries"`
		Backoff      string          `json:"retryBackoff"`
	}
	if string(text) == "null" || string(text) == "{}" {
		return v, false
	}
	if err := json.Unmarshal(text, &e); err != nil {
		return fatal(fmt.Errorf("header %s: its result is neither bpmnError, jobError nor null", HeaderErrorExpression)), true
	}
	e.Code, e.Message = cmp.Or(e.Code, e.ErrorCode), cmp.Or(e.Message, e.ErrorMessage)
	if string(e.Variables) == "null" {
		e.Variables = nil
	}
	switch {
	case e.Type == "jobError":
		return m.jobError(v, e.Message, string(e.Variables), e.Retries, e.Backoff, retries), true
	case e.Code != "":
		return verdict{kind: kindRejected, code: e.Code, message: e.Message, variables: string(e.Variables)}, true
	}
	return fatal(fmt.Errorf("header %s: its result has no code", HeaderErrorExpression)), true
}

// jobError fails the job as the expression says; left out, retries count down by one.
func (m mapping) jobError(v verdict, message, variables string, left *int32, backoff string, retries int32) verdict {
	if left == nil {
		n := max(retries-1, 0)
		left = &n
	}
	out := verdict{kind: kindNotSent, message: message, variables: variables, marker: marker{Failures: v.marker.Failures}, after: m.backoff, retries: left}
	if v.kind != kindNotSent {
		out.marker.Failures++
	}
	if d, err := feel.ParseDuration(backoff); err == nil {
		out.after = time.Duration(d.Days)*24*time.Hour + time.Duration(d.Seconds)*time.Second
	}
	return out
}

// scope is what an expression sees: some names, and then the fields of a document.
type scope struct {
	names  map[string]feel.Value
	fields map[string]json.RawMessage
}

// Lookup implements feel.Scope.
func (s scope) Lookup(name string) (feel.Value, bool) {
	if v, ok := s.names[name]; ok {
		return v, true
	}
	if raw, ok := s.fields[name]; ok {
		return feel.FromValidJSON(raw), true
	}
	return feel.Null, false
}

func (m mapping) answerScope(answer string) scope {
	return scope{names: map[string]feel.Value{"response": feel.FromValidJSON([]byte(orEmpty(answer)))}, fields: m.fieldsOf(answer)}
}

// fieldsOf returns the fields of an answer that an expression can read by name. A strict one fails at a null field, as it does at
// response.body. Otherwise body = "LISTED" would be false for an empty response.
func (m mapping) fieldsOf(answer string) map[string]json.RawMessage {
	fields := mergeObjects(answer)
	maps.DeleteFunc(fields, func(_ string, value json.RawMessage) bool { return m.strict && string(value) == "null" })
	return fields
}

// errorExpressionScope is what an errorExpression reads: the error, or else the handler's output and the variables that the task
// makes of it (result). Camunda's runtime offers only those variables, both by name and in response, so they hide the output's fields.
// In response it is the other way round, so that response.body is always the body.
func (m mapping) errorExpressionScope(v, result verdict, retries int32) scope {
	s := scope{names: map[string]feel.Value{}, fields: map[string]json.RawMessage{}}
	if v.kind == kindDone {
		s.names["response"] = feel.FromValidJSON(mergedJSON(result.variables, v.variables))
		s.fields = m.fieldsOf(v.variables)
		maps.Copy(s.fields, mergeObjects(result.variables))
	} else {
		s.names["error"] = errorValue(v)
	}
	if _, taken := s.fields["job"]; !taken {
		s.fields["job"] = fmt.Appendf(nil, `{"retries":%d}`, retries)
	}
	return s
}

func errorValue(v verdict) feel.Value {
	message := []rune(v.message)
	message = message[:min(len(message), maxErrorText)]
	entries := []feel.Entry{
		{Key: "type", Value: feel.String(v.kind.String())},
		{Key: "code", Value: feel.String(v.code)},
		{Key: "message", Value: feel.String(string(message))},
	}
	if v.variables != "" || v.details != "" {
		entries = append(entries, feel.Entry{Key: "variables", Value: feel.FromValidJSON(mergedJSON(v.details, v.variables))})
	}
	return feel.NewContext(entries...)
}

// mergeObjects returns the members of JSON objects, of which the later ones win. An empty string has none.
func mergeObjects(objects ...string) map[string]json.RawMessage {
	members := map[string]json.RawMessage{}
	for _, text := range objects {
		_ = json.Unmarshal([]byte(orEmpty(text)), &members) // a verdict holds only valid objects
	}
	return members
}

func mergedJSON(objects ...string) []byte {
	text, _ := json.Marshal(mergeObjects(objects...)) // valid JSON always marshals
	return text
}

func orEmpty(text string) string {
	if text == "" {
		return "{}"
	}
	return text
}

func (m mapping) evaluate(p *feel.Program, s scope) ([]byte, error) {
	env := m.newEnv()
	env.Strict, env.OnlyNullable = m.strict, "error"
	v, err := p.Eval(&env, s)
	if err != nil {
		return nil, errors.New(env.AppendWarnings(err.Error()))
	}
	return v.AppendJSON(nil), nil
}

// programs are the compiled expressions of headers.
var programs = programCache{known: map[string]*feel.Program{}}

type programCache struct {
	mu    sync.Mutex
	known map[string]*feel.Program
}

// maxPrograms bounds the cache: expressions come from models, and models are few.
const maxPrograms = 1000

// get compiles a text, with or without its leading '='. "" is nil.
func (c *programCache) get(text string) (*feel.Program, error) {
	if text == "" {
		return nil, nil
	}
	if text[0] == '=' {
		text = text[1:]
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.known[text]; p != nil {
		return p, nil
	}
	p, err := feel.Parse(text, feel.Camunda)
	if err != nil {
		return nil, err
	}
	if len(c.known) >= maxPrograms {
		clear(c.known)
	}
	c.known[text] = p
	return p, nil
}
