package kit

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/internal/ops"
)

const (
	// fieldsAnnotation lists the names that a flag has in requests, other than its own.
	fieldsAnnotation = "payhub_fields"
	// typedAnnotation has a flag's text from before a [flagForm] has changed it.
	typedAnnotation = "payhub_typed"
)

// SentAs declares the fields, headers or query parameters that have a flag's value.
func SentAs(c *cobra.Command, flag string, fields ...string) {
	_ = c.Flags().SetAnnotation(flag, fieldsAnnotation, fields) // the flag exists
}

// commonFields are the names that some flags have in the requests of every command.
var commonFields = map[string][]string{
	"tenant": {"Platform-TenantId", "tenantId"}, "id": {"Idempotency-Key", "X-CorrelationID"}, "at": {"executeAt"},
	"amount": {"amount.amount"}, "currency": {"amount.currency"},
}

// storeErrors begin some responses of the operations API, and mean nothing to a user.
var storeErrors = strings.NewReplacer(ops.ErrFilter.Error()+": ", "", ops.ErrCursor.Error()+":", "after is not the cursor of a page:")

// AsTyped rewords a response of the hub, so that it names the command's flags and arguments in place of fields and paths.
func AsTyped(c *cobra.Command, f Failure) *Failure {
	switch f.HTTPStatus {
	case http.StatusBadRequest:
		why, status, _ := strings.Cut(storeErrors.Replace(f.Why), " (HTTP ")
		clauses := strings.Split(withTypedValues(c, why), "; ")
		for i, clause := range clauses {
			clauses[i] = withFlag(c, strings.TrimPrefix(clause, "amount: ")) // The prefix names the object with the amount and the currency.
		}
		f.Why = strings.Join(slices.Compact(clauses), "; ")
		if status != "" {
			f.Why += " (HTTP " + status
		}
		if f.Hint == "see docs/guides/operate/work.md" {
			f.Hint = HelpHint(c)
		}
	case http.StatusNotFound:
		path, rest, _ := strings.Cut(f.Why, " ")
		isInPath := func(argument string) bool { return slices.Contains(strings.Split(path, "/"), argument) }
		if i := slices.IndexFunc(c.Flags().Args(), isInPath); i >= 0 && strings.HasPrefix(path, "/") {
			f.Why = strconv.Quote(c.Flags().Arg(i)) + " " + rest
		}
	}
	return &f
}

func withTypedValues(c *cobra.Command, text string) string {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		for _, typed := range f.Annotations[typedAnnotation] {
			text = strings.ReplaceAll(text, strconv.Quote(f.Value.String()), strconv.Quote(typed))
		}
	})
	return text
}

// withFlag replaces the field that begins a validation error with the flag that has filled it.
func withFlag(c *cobra.Command, clause string) string {
	field, problem, _ := strings.Cut(clause, " ")
	c.Flags().VisitAll(func(f *pflag.Flag) {
		isOwnName := f.Changed && f.Name == field
		if !isOwnName && !slices.Contains(slices.Concat(commonFields[f.Name], f.Annotations[fieldsAnnotation]), field) {
			return
		}
		clause = "--" + f.Name + " " + problem
		if value := f.Value.String(); value != "" && !strings.Contains(problem, strconv.Quote(value)) {
			clause = fmt.Sprintf("--%s %q %s", f.Name, value, problem)
		}
	})
	return clause
}
