package sdk

import "strings"

// errorFunctions are the functions that Camunda's runtime adds to FEEL in errorExpressions, with their parameters.
// errorCode and errorMessage are its names for the first ones, in calls with named arguments.
var errorFunctions = []struct {
	name       string
	parameters []string
	body       string
}{
	{
		"bpmnError",
		[]string{"code", "message", "variables", "errorCode", "errorMessage"},
		`{errorType: "bpmnError", code: code, message: message, variables: variables, errorCode: errorCode, errorMessage: errorMessage}`,
	},
	{
		"jobError",
		[]string{"message", "variables", "retries", "retryBackoff", "errorMessage"},
		`{errorType: "jobError", message: message, variables: variables, retries: retries, retryBackoff: string(retryBackoff), ` +
			`errorMessage: errorMessage}`,
	},
}

// withErrorFunctions puts the functions around an expression. There the last parameters may be left out; FEEL's own
// functions want all, so that calls with fewer get nulls.
func withErrorFunctions(text string) string {
	text = strings.TrimPrefix(text, "=")
	var b strings.Builder
	b.WriteString("get value({") // A path would fail a strict evaluation if the outcome is null.
	for _, f := range errorFunctions {
		text = fillCalls(text, f.name, len(f.parameters))
		b.WriteString(f.name + ": function(" + strings.Join(f.parameters, ", ") + ") " + f.body + ", ")
	}
	b.WriteString("outcome: (" + text + "\n)}, \"outcome\")")
	return b.String()
}

// fillCalls gives every call of a function by position as many arguments as it has parameters.
func fillCalls(text, name string, parameters int) string {
	var b strings.Builder
	for {
		at := findCall(text, name)
		if at < 0 {
			return b.String() + text
		}
		arguments, end, named := callArguments(text[at:])
		b.WriteString(text[:at] + fillCalls(text[at:at+end], name, parameters))
		if end == len(text)-at { // no closing parenthesis: the parser says so
			return b.String()
		}
		if !named {
			for n := arguments; n < parameters; n++ {
				if n > 0 {
					b.WriteString(", ")
				}
				b.WriteString("null")
			}
		}
		text = text[at+end:]
	}
}

// findCall is where the arguments of the next call of a function begin, behind the parenthesis; -1 without one.
func findCall(text, name string) int {
	for i := 0; i < len(text); i++ {
		if text[i] == '"' {
			i = skipText(text, i)
			continue
		}
		if !strings.HasPrefix(text[i:], name) || i > 0 && isNamePart(text[i-1]) {
			continue
		}
		rest := strings.TrimLeft(text[i+len(name):], " \t\r\n")
		if strings.HasPrefix(rest, "(") {
			return len(text) - len(rest) + 1
		}
	}
	return -1
}

// callArguments counts the arguments up to the closing parenthesis, and says where that is and whether they have names.
func callArguments(text string) (count, end int, named bool) {
	depth := 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			i = skipText(text, i)
			count = max(count, 1)
		case c == ')' && depth == 0:
			return count, i, named
		case strings.IndexByte("([{", c) >= 0:
			depth++
			count = max(count, 1)
		case strings.IndexByte(")]}", c) >= 0:
			depth--
		case c == ',' && depth == 0:
			count++
		case c == ':' && depth == 0:
			named = true
		case c > ' ':
			count = max(count, 1)
		}
	}
	return count, len(text), named
}

// skipText is the index of the quotation mark that ends the text which begins at i.
func skipText(text string, i int) int {
	for i++; i < len(text) && text[i] != '"'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i
}

func isNamePart(c byte) bool {
	return c == '_' || c == '.' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}
