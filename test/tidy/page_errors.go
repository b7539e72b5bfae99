package tidy

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const (
	problemsPackage = "hub/internal/clients/v1/rest"
	englishTexts    = "hub/internal/operators/words/english.json"
)

const errorsFrame = `# Error codes and failure codes

Generated from the codes in the source, with the console's texts. A request that the [payment
API](../guides/integrate/accept-and-send.md) rejects gets an HTTP error. A payment that it has accepted, and that then fails, is
ABORTED with a failure code. For example, a payer without funds gets 201, and the payment then has INSUFFICIENT_FUNDS.

## HTTP errors

An error follows RFC 9457. Test its code, because its detail may change. After a 429 or a 5xx, repeat the request with the same
idempotency key. The hub's operators can find a response by its X-Request-Id for seven days.

Status | Code | Cause
|---|---|---|
%s
## Failure codes

An ABORTED payment is final, so use a new idempotency key to try again. A rejection by an account system, a rail or a hook takes
precedence over the other causes. An operator's rejection gives OTHER. [Hooks](hooks.md) and flows may add codes of their own, and the
payee's side sees less detail.

Code | Cause | Next step
|---|---|---|
%s
## Why a payment is in doubt

Code | Cause | Next step
|---|---|---|
%s`

// codeInFlow matches a failure code that a built-in flow sets, such as that of a hook that throws an error.
var codeInFlow = regexp.MustCompile(`\bcode: "([A-Z_]+)"`)

// errorCodes returns the page of the payment API's error codes, and of every code that a payment can have.
func (h *House) errorCodes() (string, error) {
	var texts map[string]string
	failures := json.Unmarshal([]byte(h.read(englishTexts)), &texts)
	table := func(codes []string) (rows string) {
		for _, code := range codes {
			if texts["reason."+code] == "" || texts["advice."+code] == "" {
				failures = errors.Join(failures, fmt.Errorf("the code %s needs a reason and an advice in the console's texts", code))
			}
			rows += fmt.Sprintf("`%s` | %s | %s\n", code, texts["reason."+code], texts["advice."+code])
		}
		return rows
	}
	codes := h.stringConstants(func(p *Package, c types.Object) bool {
		return c.Type().String() == module+"/flows/contract.Code" && !withinAny(p.Path, []string{"test", "examples"})
	})
	for _, file := range h.Texts {
		if within(file, "flows") && strings.HasSuffix(file, ".bpmn") {
			for _, match := range codeInFlow.FindAllStringSubmatch(h.read(file), -1) {
				codes = append(codes, match[1])
			}
		}
	}
	slices.Sort(codes)
	doubts := h.stringConstants(func(p *Package, c types.Object) bool {
		return p.Path == "internal/ops" && strings.HasPrefix(c.Name(), "doubt")
	})
	problems, err := h.problemRows()
	page := fmt.Sprintf(errorsFrame, problems, table(slices.Compact(codes)), table(doubts))
	return page, errors.Join(failures, err)
}

// stringConstants returns the sorted values of some constants.
func (h *House) stringConstants(isWanted func(*Package, types.Object) bool) []string {
	values := map[string]bool{}
	for _, p := range h.Packages {
		for _, object := range p.TypesInfo.Defs {
			if c, ok := object.(*types.Const); ok && c.Val().Kind() == constant.String && isWanted(p, c) {
				values[constant.StringVal(c.Val())] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(values))
}

// problemRows returns a row for each entry of the API's map of statuses, with the comment of its code.
func (h *House) problemRows() (rows string, failures error) {
	i := slices.IndexFunc(h.Packages, func(p *Package) bool { return p.Path == problemsPackage })
	if i < 0 {
		return "", fmt.Errorf("the package %s is missing", problemsPackage)
	}
	p, causes := h.Packages[i], map[string]string{}
	for node := range p.nodes() {
		if spec, ok := node.(*ast.ValueSpec); ok {
			causes[spec.Names[0].Name] += strings.TrimSpace(spec.Comment.Text())
		}
	}
	statuses, ok := p.initializers()[p.Types.Scope().Lookup("statuses")].(*ast.CompositeLit)
	if !ok {
		return "", fmt.Errorf("%s has no map statuses", problemsPackage)
	}
	for _, element := range statuses.Elts {
		pair := element.(*ast.KeyValueExpr)
		cause := causes[types.ExprString(pair.Key)]
		if cause == "" {
			failures = errors.Join(failures, fmt.Errorf("%s: the code needs its cause as a comment on its line", h.at(pair.Pos())))
		}
		rows += fmt.Sprintf("%s | `%s` | %s\n", p.TypesInfo.Types[pair.Value].Value, p.stringValue(pair.Key), cause)
	}
	return rows, failures
}
