package message

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// statusReason is the element StsRsnInf.
type statusReason struct {
	Code        string   `xml:"Rsn>Cd"`
	Proprietary string   `xml:"Rsn>Prtry"`
	Texts       []string `xml:"AddtlInf"`
}

func (s statusReason) code() string { return strings.TrimSpace(cmp.Or(s.Code, s.Proprietary)) }

// verdict is the status of a file, a block or a row, with what its reasons amount to.
type verdict struct {
	status string
	// code is that of the first reason, unlisted the first that proves no rejection, and duplicate the first that means a duplicate.
	code, unlisted, duplicate string
	// text is what viewers may read of the bank's own.
	text string
}

// refine returns the verdict on a part. A part without a status has that of the whole, and one with the same status also its reasons.
func (r Reader) refine(whole verdict, status string, given []statusReason) verdict {
	part := verdict{status: cmp.Or(strings.TrimSpace(status), whole.status), text: listedWords(textOf(given))}
	for _, reason := range given {
		one := verdict{code: reason.code()}
		if _, listed := reasons[one.code]; !listed && !slices.Contains(r.RejectionCodes, one.code) {
			one.unlisted = one.code
		}
		if isoxml.IsDuplicateReason(one.code) {
			one.duplicate = one.code
		}
		part.addCodes(one)
	}
	if part.status == whole.status {
		part.addCodes(whole)
		part.text = cmp.Or(part.text, whole.text)
	}
	return part
}

func (v *verdict) addCodes(other verdict) {
	v.code = cmp.Or(v.code, other.code)
	v.unlisted = cmp.Or(v.unlisted, other.unlisted)
	v.duplicate = cmp.Or(v.duplicate, other.duplicate)
}

// state is Unknown for a status that is not listed.
func (v verdict) state() rail.State {
	if v.status == "" {
		return rail.Pending
	}
	return states[v.status]
}

// result is a mismatch unless the status is listed, and for a rejection each of its reasons.
func (r Reader) result(v verdict) rail.Result {
	switch state := v.state(); {
	case state == rail.Unknown:
		return v.doubt("the bank reports the unlisted status %.8q", v.status)
	case state != rail.Rejected:
		return rail.Result{State: state}
	case v.duplicate != "":
		return v.doubt("the bank has rejected it as a duplicate (%s), and may pay another copy", v.duplicate)
	case v.unlisted != "":
		return v.doubt("the bank has rejected it for the unlisted reason %.35q, which may mean a duplicate", v.unlisted)
	case v.code == "" && !slices.Contains(r.RejectionCodes, NoReason):
		return v.doubt("the bank has rejected it without a reason code, which may mean a duplicate")
	}
	first := cmp.Or(reasons[v.code], reason{contract.CodeOther, "the bank has rejected it"})
	result := rail.Result{State: rail.Rejected, Code: first.code, Reason: first.text + " (" + cmp.Or(v.code, NoReason) + ")"}
	if v.code == shortageCode {
		result.Halted, result.Scope = true, rail.ScopeAmount
	}
	return result
}

// doubt returns a result that an operator has to decide, for which the operator needs the bank's text.
func (v verdict) doubt(format string, args ...any) rail.Result {
	reason := fmt.Sprintf(format, args...)
	if v.text != "" {
		reason += ": " + v.text
	}
	return rail.Result{State: rail.Mismatch, Reason: reason}
}

// textOf returns the beginning of the bank's free text.
func textOf(given []statusReason) string {
	var texts []string
	for _, reason := range given {
		texts = append(texts, reason.Texts...)
	}
	return fmt.Sprintf("%.1000s", strings.Join(texts, " "))
}

// accountLike matches an IBAN, also in groups, and a long number.
var accountLike = regexp.MustCompile(`\b[A-Z]{2}\d\d(?: ?[A-Z0-9]){11,30}|\d(?: ?\d){6,}`)

// quotable removes account numbers from a text, because callers and viewers read the reason of a result.
func quotable(text string) string {
	return fmt.Sprintf("%.200s", accountLike.ReplaceAllString(strings.Join(strings.Fields(text), " "), "…"))
}
