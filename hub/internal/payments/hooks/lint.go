package hooks

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

var partyFields = []string{"partyIdType", "partyIdentifier", "partySubIdOrType", "fspId"}

// paymentFields lists the fields of a hook's variable payment, by the path of the object that has them.
var paymentFields = map[string][]string{
	"payment": {
		"transactionId", "tenantId", "payeeTenantId", "payer", "payee", "amount", "refundOf",
		"payerAccount", "payerName", "payeeAccount", "payeeName",
	},
	"payment.payer":  partyFields,
	"payment.payee":  partyFields,
	"payment.amount": {"amount", "currency"},
}

var (
	stringOrComment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|//.*|(?s:/\*.*?\*/)`)
	paymentPath     = regexp.MustCompile(`(?:^|[^\w.])(payment(?:\.\w+)+)`)
)

// LintDecisions warns of each field of the variable payment that a DMN file reads and that no hook gets. FEEL evaluates such a field to
// null, so a screening rule about it would never match, and every payment would be allowed.
func LintDecisions(dmn []byte) ([]string, error) {
	expressions, err := expressionsOf(dmn)
	var warnings []string
	for _, expression := range expressions {
		for _, match := range paymentPath.FindAllStringSubmatch(stringOrComment.ReplaceAllString(expression, " "), -1) {
			warning := unknownField(match[1])
			if warning != "" && !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings, err
}

// unknownField returns the warning about a path such as payment.payee.phone, or "" if a hook gets that field.
func unknownField(path string) string {
	names := strings.Split(path, ".")
	for i := 1; i < len(names); i++ {
		object := strings.Join(names[:i], ".")
		fields, isObject := paymentFields[object]
		if !isObject {
			return fmt.Sprintf("%s is always null in a hook, because %s is a string", path, object)
		}
		if !slices.Contains(fields, names[i]) {
			return fmt.Sprintf("%s is always null in a hook, because %s has only %s", path, object, strings.Join(fields, ", "))
		}
	}
	return ""
}

// expressionsOf returns the content of the elements text, in which DMN keeps its expressions.
func expressionsOf(dmn []byte) (expressions []string, err error) {
	dmn, _, err = xmltext.ToUTF8(dmn)
	if err != nil {
		return nil, err
	}
	decoder := xml.NewDecoder(bytes.NewReader(dmn))
	decoder.CharsetReader = func(_ string, converted io.Reader) (io.Reader, error) { return converted, nil }
	for {
		token, err := decoder.Token()
		if err == io.EOF {
			return expressions, nil
		}
		if err != nil {
			return expressions, err
		}
		start, isStart := token.(xml.StartElement)
		switch {
		case isStart && slices.Contains([]string{"annotationEntry", "textAnnotation"}, start.Name.Local): // their text is prose
			err = decoder.Skip()
		case isStart && start.Name.Local == "text":
			expressions = append(expressions, "")
			err = decoder.DecodeElement(&expressions[len(expressions)-1], &start)
		}
		if err != nil {
			return expressions, err
		}
	}
}
