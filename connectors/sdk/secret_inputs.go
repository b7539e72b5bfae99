package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/engine/enginepb"
)

// HeaderSecretInputs is the job header that lists the secret references that the model's author wrote into the job's
// variables. No other reference in a variable is resolved. It is a JSON object that maps the path of a string to the
// texts that the author wrote for it, in which {{*}} stands for data:
//
//	{"/authentication/token": ["{{secrets.BANK}}"], "/url": ["https://bank.example/{{*}}?key={{secrets.KEY}}"]}
//
// payhub's engine derives the header from the model's mappings. On Zeebe the author writes it.
const HeaderSecretInputs = "secretInputs"

// wildcard stands for data in the texts of HeaderSecretInputs.
const wildcard = "{{*}}"

// secretInputs is the content of HeaderSecretInputs; nil if the job has no such header.
type secretInputs map[string][]string

// takeSecretInputs removes HeaderSecretInputs from headers and parses it.
func takeSecretInputs(headers map[string]string) (inputs secretInputs, err error) {
	text, ok := headers[HeaderSecretInputs]
	delete(headers, HeaderSecretInputs)
	if ok && json.Unmarshal([]byte(text), &inputs) != nil {
		return nil, fmt.Errorf(`header %s must be a JSON object such as {"/token": ["{{secrets.NAME}}"]}`, HeaderSecretInputs)
	}
	return inputs, nil
}

// resolveInput resolves the references that the author wrote in the string at path, and leaves the rest as text.
func (a attempt) resolveInput(ctx context.Context, path, value string) (string, error) {
	if a.authored == nil {
		return value, a.checkEngineListsSecrets(ctx, path)
	}
	for _, template := range a.authored[path] {
		parts := strings.Split(template, wildcard)
		first, last := locate(parts, value)
		if first == nil {
			continue
		}
		var out strings.Builder
		end := 0
		for i, part := range parts {
			// A reference without braces counts only as the whole string.
			if !secret.Refers(part) || len(parts) > 1 && !strings.Contains(part, "{{") {
				continue
			}
			if first[i] != last[i] {
				return "", invalidInput{schema.Problems{{Path: path, Reason: "has data that repeats the model's secret reference"}}}
			}
			resolved, err := secret.Resolve(ctx, a.secrets, part, a.seen)
			if err != nil {
				return "", ofSecret("variable "+path, err)
			}
			out.WriteString(value[end:first[i]] + resolved)
			end = first[i] + len(part)
		}
		if end > 0 {
			return out.String() + value[end:], nil
		}
	}
	return value, nil
}

// locate matches value against literal parts that have arbitrary text between them. It returns the earliest and the latest
// possible offset of each part, or nil if value does not match.
func locate(parts []string, value string) (first, last []int) {
	n := len(parts) - 1
	tail := len(value) - len(parts[n])
	if !strings.HasPrefix(value, parts[0]) || !strings.HasSuffix(value, parts[n]) || n == 0 && tail != 0 || n > 0 && tail < len(parts[0]) {
		return nil, nil
	}
	first, last = make([]int, n+1), make([]int, n+1)
	first[n], last[n] = tail, tail
	for i := 1; i < n; i++ {
		from := first[i-1] + len(parts[i-1])
		at := strings.Index(value[from:tail], parts[i])
		if at < 0 {
			return nil, nil
		}
		first[i] = from + at
	}
	for i := n - 1; i > 0; i-- {
		last[i] = strings.LastIndex(value[:last[i+1]], parts[i])
	}
	return first, last
}

// checkEngineListsSecrets is for a job that has a reference in a variable and no HeaderSecretInputs. On payhub that makes the
// reference a caller's text. Zeebe never adds the header, so there it may be the author's, and sending it unresolved would
// look like a rejection by the target.
func (a attempt) checkEngineListsSecrets(ctx context.Context, path string) error {
	_, err := a.engine.Lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: a.job.ProcessInstanceKey}})
	switch code := status.Code(err); {
	case code == codes.Unimplemented:
		return errors.New("variable " + path + " has a secret reference, and this engine does not report who wrote it: list it in the task header " + HeaderSecretInputs)
	case transient(code):
		return &Busy{Cause: err}
	}
	return nil
}
