package message

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

type statusReport struct {
	Submission string        `xml:"OrgnlGrpInfAndSts>OrgnlMsgId"`
	Status     string        `xml:"OrgnlGrpInfAndSts>GrpSts"`
	Reasons    []reasonCode  `xml:"OrgnlGrpInfAndSts>StsRsnInf>Rsn"`
	Counts     []statusCount `xml:"OrgnlGrpInfAndSts>NbOfTxsPerSts"`
	Blocks     []blockStatus `xml:"OrgnlPmtInfAndSts"`
}

type blockStatus struct {
	ID      string        `xml:"OrgnlPmtInfId"`
	Status  string        `xml:"PmtInfSts"`
	Reasons []reasonCode  `xml:"StsRsnInf>Rsn"`
	Counts  []statusCount `xml:"NbOfTxsPerSts"`
	Rows    []rowStatus   `xml:"TxInfAndSts"`
}

type rowStatus struct {
	originalIDs
	Status  string        `xml:"TxSts"`
	Reasons []reasonCode  `xml:"StsRsnInf>Rsn"`
	Amount  isoxml.Amount `xml:"OrgnlTxRef>Amt>InstdAmt"`
}

type statusCount struct {
	Status string `xml:"DtldSts"`
	Count  int    `xml:"DtldNbOfTxs"`
}

type originalIDs struct {
	EndToEnd    string `xml:"OrgnlEndToEndId"`
	Instruction string `xml:"OrgnlInstrId"`
}

// reference prefers one of payhub's, and otherwise returns what the bank has written, so that an operator sees it.
func (ids originalIDs) reference() (string, error) {
	written := strings.TrimSpace(cmp.Or(ids.EndToEnd, ids.Instruction))
	if written == "" || len(written) > maxID {
		return "", errors.New("a transaction has no OrgnlEndToEndId of at most 35 characters")
	}
	return cmp.Or(ownReference(ids.EndToEnd, ids.Instruction), written), nil
}

// reasonCode omits the bank's free text, which may name an account.
type reasonCode struct {
	Code        string `xml:"Cd"`
	Proprietary string `xml:"Prtry"`
}

// verdict is a status with the codes of its reasons.
type verdict struct {
	status string
	codes  []string
}

// refine returns the verdict on a part. A part without a status has that of the whole, and one with the same status also its reasons.
func (whole verdict) refine(status string, reasons []reasonCode) verdict {
	part := verdict{status: cmp.Or(strings.TrimSpace(status), whole.status)}
	for _, r := range reasons {
		part.codes = append(part.codes, strings.TrimSpace(cmp.Or(r.Code, r.Proprietary)))
	}
	if part.status == whole.status {
		part.codes = append(part.codes, whole.codes...)
	}
	return part
}

// result returns an error unless the status is listed, and for a rejection each of its reasons.
func (r Reader) result(v verdict) (rail.Result, error) {
	state, listed := states[v.status]
	switch {
	case v.status == "":
		return rail.Result{State: rail.Pending}, nil
	case !listed:
		return rail.Result{}, fmt.Errorf("the status %.8q is not listed", v.status)
	case state != rail.Rejected:
		return rail.Result{State: state}, nil
	case slices.ContainsFunc(v.codes, isDuplicate):
		return rail.Result{State: rail.Pending, Reason: "the bank already has an earlier copy"}, nil
	}
	codes := v.codes
	if len(codes) == 0 {
		codes = []string{NoReason}
	}
	for _, code := range codes {
		if _, listed := reasons[code]; !listed && !slices.Contains(r.RejectionCodes, code) {
			return rail.Result{}, fmt.Errorf("the reason %.35q of a rejection is not listed: if it never means a duplicate, "+
				"add it to the rail's rejectionCodes", code)
		}
	}
	first := cmp.Or(reasons[codes[0]], reason{contract.CodeOther, "the bank has rejected it"})
	result := rail.Result{State: rail.Rejected, Code: first.code, Reason: first.text + " (" + codes[0] + ")"}
	if codes[0] == shortageCode {
		result.Halted, result.Scope = true, rail.ScopeAmount
	}
	return result, nil
}

// readStatusReport applies a group status to the one block that payhub writes, and a block's status to its rows.
func (r Reader) readStatusReport(report statusReport) (rail.Response, error) {
	response := rail.Response{Submission: strings.TrimSpace(report.Submission)}
	if response.Submission == "" || len(response.Submission) > maxID {
		return response, errors.New("the status report has no OrgnlMsgId of at most 35 characters")
	}
	group := verdict{}.refine(report.Status, report.Reasons)
	whole, counts := group, report.Counts
	var rows []verdict
	for _, b := range report.Blocks {
		ofBlock := group.refine(b.Status, b.Reasons)
		// A bank may split the block, and then reports on parts that payhub cannot tell apart.
		if len(report.Blocks) == 1 && strings.EqualFold(strings.TrimSpace(b.ID), response.Submission) {
			whole, counts = ofBlock, append(counts, b.Counts...)
		}
		if len(b.Rows) == 0 && ofBlock.status != whole.status && states[ofBlock.status] != rail.Pending {
			return response, fmt.Errorf("the block %.35q has the status %.8q, and names none of its rows", b.ID, ofBlock.status)
		}
		for _, row := range b.Rows {
			v := ofBlock.refine(row.Status, row.Reasons)
			push, err := r.member(row, v)
			if err != nil {
				return response, err
			}
			rows, response.Members = append(rows, v), append(response.Members, push)
		}
	}
	if err := checkConsistent(group, whole, rows, counts); err != nil {
		return response, err
	}
	return r.conclude(response, whole, rows)
}

func (r Reader) member(row rowStatus, v verdict) (push rail.Push, err error) {
	if push.Reference, err = row.reference(); err != nil {
		return push, err
	}
	if push.Result, err = r.result(v); err != nil {
		return push, fmt.Errorf("the transaction %s: %w", strings.TrimSpace(row.EndToEnd), err)
	}
	if push.Result.State != rail.Done || row.Amount.Value == "" {
		return push, nil
	}
	amount, err := row.Amount.Parse()
	push.Amount = &amount
	return push, err
}

// checkConsistent rejects a report whose final status would pay or release a row against what the report itself says.
func checkConsistent(group, whole verdict, rows []verdict, counts []statusCount) error {
	contradiction := func(status string) error {
		return fmt.Errorf("the status report gives a part the status %.8q, which contradicts that of the whole", status)
	}
	if states[group.status] == rail.Rejected && whole.status != group.status {
		return contradiction(whole.status)
	}
	listed := map[string]int{}
	for _, row := range rows {
		listed[row.status]++
		if states[whole.status] == rail.Rejected && row.status != whole.status {
			return contradiction(row.status)
		}
	}
	final := states[whole.status] == rail.Done || states[whole.status] == rail.Rejected
	for _, c := range counts {
		status := strings.TrimSpace(c.Status)
		if final && states[status] != states[whole.status] && c.Count > listed[status] {
			return contradiction(status)
		}
	}
	return nil
}

// conclude adds the result of the whole, and drops the members that say no more than it.
func (r Reader) conclude(response rail.Response, whole verdict, rows []verdict) (_ rail.Response, err error) {
	if states[whole.status] != rail.Rejected {
		response.Result, err = r.result(whole)
		if response.Result.State == rail.Pending {
			response.Members = slices.DeleteFunc(response.Members, func(p rail.Push) bool { return p.Result.State == rail.Pending })
		}
		return response, err
	}
	for _, row := range rows { // A bank that rejects a file for its rows may give only their reasons.
		whole.codes = append(whole.codes, row.codes...)
	}
	if response.Duplicate = slices.ContainsFunc(whole.codes, isDuplicate); response.Duplicate {
		response.Result, response.Members = rail.Result{State: rail.Pending}, nil
		return response, nil
	}
	response.Result, err = r.result(whole)
	response.Result.Code = contract.CodeOther // A code such as AC04 is not about the payee of each member.
	response.Result.Reason = "the bank has rejected the whole file: " + response.Result.Reason
	return response, err
}
