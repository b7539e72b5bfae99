package sdk

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// CodeInvalidInput is the BPMN error code of a job whose variables do not fit the handler's input type: a mistake
// of the model or of its caller, that a repeat cannot mend. The message names each field by its JSON pointer; the
// variable invalidInput of the error lists them.
const CodeInvalidInput = "InvalidInput"

// markerVariable is a variable local to the task. It remembers, across workers and restarts, how often this job was
// tried and that its last outcome was unknown.
const markerVariable = "payhubAttempt"

// loopVariable is the engine's counter in a multi-instance.
const loopVariable = "loopCounter"

// institutionVariable says whose payment a job is part of; the hub sets it.
const institutionVariable = "tenantId"

type marker struct {
	Failures   int  `json:"failures"`
	Unresolved bool `json:"unresolved,omitempty"`
	// Cleared counts the requests under AnnounceOnce that no longer stand in the way of another.
	Cleared int `json:"cleared,omitempty"`
}

// attempt is one delivery of a job.
type attempt struct {
	job      *gatewaypb.ActivatedJob
	gateway  gatewaypb.GatewayClient
	engine   enginepb.EngineClient
	log      *slog.Logger
	settings settings
	secrets  secret.Provider
	seen     *secret.Redactor // what was put in for references
	authored secretInputs     // set when the headers have been read
	newEnv   func() feel.Env
	places   *places // of the handler's jobs; nil when they are not shared

	input        *schema.Schema
	validator    func() (*schema.Validator, error)
	constrained  bool // the input wants more than types
	secretFields bool // the input has fields that may refer to secrets
}

// invalidInput is why a job cannot be read: the fault of its variables.
type invalidInput struct{ schema.Problems }

// read makes the typed job out of the engine's. The error is invalidInput, or one about headers and secrets.
func (p performer) read(ctx context.Context) (Job[any], marker, error) {
	j := p.job
	out := Job[any]{JobInfo: JobInfo{
		Key: j.Key, Type: j.Type, ProcessInstanceKey: j.ProcessInstanceKey, ElementInstanceKey: j.ElementInstanceKey,
		ProcessID: j.BpmnProcessId, ProcessVersion: j.ProcessDefinitionVersion, ElementID: j.ElementId,
		Retries: j.Retries, Deadline: time.UnixMilli(j.Deadline), Tenant: j.TenantId, Log: p.log,
	}}
	if err := p.readHeaders(ctx, &out.JobInfo); err != nil {
		return out, marker{}, err
	}
	text, err := p.resolveVariables(ctx)
	if err != nil {
		return out, marker{}, err
	}
	out.Variables = reflect.New(p.inputType).Interface()
	if p.decode(text, out.Variables) != nil { // most inputs need no conversion, which costs more than decoding
		out.Variables = reflect.New(p.inputType).Interface()
		if err := p.decode(p.input.Convert(text), out.Variables); err != nil {
			return out, marker{}, err
		}
	}
	own := p.readOwn(text)
	out.Attempt, out.Loop, out.Institution = own.Marker.Failures+1, own.Loop, own.Institution
	out.Trace = own.trace(out.JobInfo)
	if p.key != nil {
		out.IdempotencyKey = p.key(out.Variables)
	}
	if out.IdempotencyKey == "" {
		out.IdempotencyKey = fmt.Sprintf("%d-%d", j.ProcessInstanceKey, j.ElementInstanceKey)
		if out.Loop > 0 {
			out.IdempotencyKey += fmt.Sprintf("-%d", out.Loop)
		}
	}
	return out, own.Marker, nil
}

// readHeaders reads the model's headers, with secrets in their places.
func (a *attempt) readHeaders(ctx context.Context, job *JobInfo) (err error) {
	if a.job.CustomHeaders == "" {
		return nil
	}
	if err := json.Unmarshal([]byte(a.job.CustomHeaders), &job.Headers); err != nil {
		return errors.New("the job's headers are not a JSON object of strings")
	}
	if a.authored, err = takeSecretInputs(job.Headers); err != nil {
		return err
	}
	for name, text := range job.Headers {
		if !secret.Refers(text) {
			continue
		}
		value, err := secret.Resolve(ctx, a.secrets, text, a.seen)
		if err != nil {
			return ofSecret("header "+name, err)
		}
		job.Headers[name] = value
	}
	return nil
}

// ofSecret says where a secret is missing. A provider that cannot be asked now is waited for.
func ofSecret(where string, err error) error {
	err = fmt.Errorf("%s: %w", where, err)
	if errors.Is(err, secret.ErrNotFound) {
		return err
	}
	return &Busy{Cause: err}
}

// decode reads the variables into the input. What encoding/json refuses, and what the schema wants beyond it, is named
// by its place.
func (a attempt) decode(text []byte, into any) error {
	validator, err := a.validator()
	if err != nil {
		return fmt.Errorf("the schema of the handler's input is invalid: %w", err)
	}
	if a.constrained {
		if problems := validator.Check(text); len(problems) > 0 {
			return invalidInput{problems}
		}
	}
	if err = unmarshal(text, into); err == nil {
		return nil
	}
	if problems := validator.Check(text); len(problems) > 0 {
		return invalidInput{problems}
	}
	// Only methods of the input's own types refuse what the schema takes, or a number is too large. Their words may
	// quote the value.
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		return invalidInput{schema.Problems{{Path: "/" + strings.ReplaceAll(wrong.Field, ".", "/"), Reason: "does not fit " + wrong.Type.String()}}}
	}
	return invalidInput{schema.Problems{{Reason: "does not fit the handler's input"}}}
}

// unmarshal is json.Unmarshal for the engine's text, which is valid JSON. An input that decodes itself is spared two passes over it.
func unmarshal(text []byte, into any) error {
	if decoder, ok := into.(json.Unmarshaler); ok {
		return decoder.UnmarshalJSON(text)
	}
	return json.Unmarshal(text, into)
}

// own are the variables that the SDK reads for itself. They are the engine's and its own: what does not fit is as good as
// absent, since a caller may have variables of the same names.
type own struct {
	Marker      marker
	Loop        int64
	Institution string
	parent      string
	state       string
}

func (a attempt) readOwn(text []byte) (o own) {
	for name, value := range fastjson.Members(text) {
		var into any
		is := func(variable string) bool { return strings.EqualFold(string(name), variable) }
		switch {
		case is(markerVariable):
			into = &o.Marker
			if string(value) == "null" { // an operator has cleared the first request
				o.Marker.Cleared = 1
			}
		case is(loopVariable):
			into = &o.Loop
		case is(institutionVariable):
			into = &o.Institution
		case is(trace.Parent):
			into = &o.parent
		case is(trace.State):
			into = &o.state
		default:
			continue
		}
		if err := json.Unmarshal(value, into); err != nil {
			a.log.Debug("a variable that the SDK reads has another form", "error", err)
		}
	}
	return o
}

// trace is the job's place in its trace.
func (o own) trace(job JobInfo) trace.Context {
	if c, ok := trace.Parse(o.parent, o.state); ok {
		return c.Child()
	}
	if c, ok := trace.Parse(job.Headers[trace.Parent], job.Headers[trace.State]); ok {
		return c.Child()
	}
	return trace.Derived(fmt.Sprintf("payhub process instance %d", job.ProcessInstanceKey)).Child()
}

// holdsSecrets says whether a field of a schema may refer to secrets.
func holdsSecrets(s *schema.Schema) bool {
	if s.Secret {
		return true
	}
	for _, f := range s.Properties {
		if holdsSecrets(f.Schema) {
			return true
		}
	}
	return s.Items != nil && holdsSecrets(s.Items) || s.Additional != nil && holdsSecrets(s.Additional)
}

// resolveVariables resolves the author's references in the fields that are tagged as secret. All other text stays as it
// is: it may come from a caller, who must not choose which secrets are sent where.
func (a attempt) resolveVariables(ctx context.Context) ([]byte, error) {
	text := []byte(a.job.Variables)
	if len(text) == 0 {
		text = []byte("{}")
	}
	if a.settings.ownInputsOnly {
		var err error
		if text, err = withoutInherited(text); err != nil {
			return nil, errors.New("the job's variables cannot be read")
		}
	}
	if !a.secretFields || !bytes.Contains(text, []byte("secrets.")) {
		return text, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return text, nil // decode says what is wrong with it
	}
	value, err := a.putIn(ctx, a.input, "", value, a.input.Secret)
	if err != nil {
		return nil, err
	}
	return json.Marshal(value)
}

func (a attempt) putIn(ctx context.Context, s *schema.Schema, path string, value any, allowed bool) (any, error) {
	allowed = allowed || s.Secret
	items, additional := s.Items, s.Additional
	if allowed && s.Type == "" { // any JSON, such as a request's body
		items, additional = s, s
	}
	var err error
	switch v := value.(type) {
	case string:
		if !allowed || !secret.Refers(v) {
			return v, nil
		}
		return a.resolveInput(ctx, path, v)
	case []any:
		for i := range v {
			if items == nil {
				break
			}
			if v[i], err = a.putIn(ctx, items, fmt.Sprintf("%s/%d", path, i), v[i], allowed); err != nil {
				return nil, err
			}
		}
	case map[string]any:
		for _, f := range s.Properties {
			if inner, there := v[f.Name]; there {
				if v[f.Name], err = a.putIn(ctx, f.Schema, path+"/"+f.Name, inner, allowed); err != nil {
					return nil, err
				}
			}
		}
		if additional != nil {
			for name, inner := range v {
				if v[name], err = a.putIn(ctx, additional, path+"/"+name, inner, allowed); err != nil {
					return nil, err
				}
			}
		}
	}
	return value, nil
}
