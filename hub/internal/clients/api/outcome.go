package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// outcome turns a result of package intake into a reply.
type outcome struct {
	// names has the endpoint's names for the fields of an order.
	names map[intake.Field]string
	// conflict is the status of a reused key.
	conflict int
}

// channelNames are the names of a [TransferRequest] and its headers.
var channelNames = map[intake.Field]string{
	intake.FieldPayerType: "payer.partyIdInfo.partyIdType", intake.FieldPayerID: "payer.partyIdInfo.partyIdentifier",
	intake.FieldPayerSubID: "payer.partyIdInfo.partySubIdOrType", intake.FieldPayerInstitution: "payer.partyIdInfo.fspId",
	intake.FieldPayeeType: "payee.partyIdInfo.partyIdType", intake.FieldPayeeID: "payee.partyIdInfo.partyIdentifier",
	intake.FieldPayeeSubID: "payee.partyIdInfo.partySubIdOrType", intake.FieldPayeeInstitution: "payee.partyIdInfo.fspId",
	intake.FieldAmount: "amount.amount", intake.FieldCurrency: "amount.currency", intake.FieldDescription: "note",
	intake.FieldStartBy: "expiration", intake.FieldVia: headerPayee, intake.FieldCallback: headerCallback,
}

var faultCodes = map[intake.Fault]string{
	intake.Malformed: codeFormat, intake.Missing: codeMissing, intake.NotPositive: codeNegative, intake.SameParties: codeSameParties,
	intake.Expired: codeExpired, intake.Unroutable: codePayeeFSP,
	intake.WrongPayerInstitution: codePayerFSPID, intake.WrongPayeeInstitution: codePayeeFSPID,
	intake.Unreadable: codeSyntax, intake.Duplicate: codeExists,
}

func (o outcome) name(f intake.Field) string { return cmp.Or(o.names[f], string(f)) }

func (o outcome) violations(all intake.Violations) (v violations) {
	for _, x := range all {
		v.add(faultCodes[x.Fault], o.name(x.Field), "%s", x.Problem(o.name))
	}
	return v
}

// addAll adds violations whose fields have the names of the request already.
func (v *violations) addAll(all intake.Violations) { *v = append(*v, outcome{}.violations(all)...) }

func (o outcome) reply(ctx context.Context, accepted intake.Accepted, err error) reply {
	if err != nil {
		answer := refuse(o.problem(ctx, err))
		if conflict, ok := errors.AsType[*intake.ConflictError](err); ok {
			answer.transactionID = conflict.ID
		}
		return answer
	}
	answer := reply{status: http.StatusOK, header: http.Header{}, body: Created{accepted.Key.Key}, transactionID: accepted.Key.Key}
	if accepted.Repeated {
		answer.header.Set(headerReplayed, "true")
	}
	return answer
}

func (o outcome) problem(ctx context.Context, err error) *Problem {
	if own, ok := errors.AsType[*Problem](err); ok {
		return own
	}
	if invalid, ok := errors.AsType[*intake.InvalidError](err); ok {
		return o.violations(invalid.Violations).problem()
	}
	if unsupported, ok := errors.AsType[*intake.UnsupportedError](err); ok {
		reason := unsupported.Reason
		if unsupported.Instead != "" {
			reason += ", and " + o.name(unsupported.Instead) + " names none of its rails"
		}
		p := problem(http.StatusNotImplemented, codeNotThere, reason)
		if unsupported.Field != "" {
			p.at(o.name(unsupported.Field))
		}
		return p
	}
	var p *Problem
	switch conflict, conflicts := errors.AsType[*intake.ConflictError](err); {
	case conflicts && conflict.Cause == nil:
		p = problem(http.StatusConflict, codeExists, conflict.Reason).at(string(conflict.Field))
	case conflicts:
		p = problem(o.conflict, codeExists, conflict.Reason).at(string(conflict.Field))
	case errors.Is(err, sdk.ErrKeyReused):
		p = problem(o.conflict, codeExists, "Transaction already Exists: "+headerCorrelation+" was used before for another request")
		p.at(headerCorrelation)
	default:
		return readProblem(ctx, err, "")
	}
	p.cause = err
	return p
}

func text(v *violations, field, value string, n int) {
	v.addAll(intake.CheckText(intake.Field(field), value, n))
}

func pathSegment(v *violations, field, id string) {
	v.addAll(intake.CheckSegment(intake.Field(field), id))
}

func validateIdentifier(v *violations, typeField, kind, idField, id string) {
	v.addAll(intake.CheckIdentifier(intake.Field(typeField), kind, intake.Field(idField), id))
}

func validateMoney(v *violations, amount, currency string, a contract.Amount) {
	v.addAll(intake.CheckMoney(intake.Field(amount), intake.Field(currency), a))
}

func validateAmount(v *violations, field string, a contract.Amount) {
	validateMoney(v, field+".amount", field+".currency", a)
}
