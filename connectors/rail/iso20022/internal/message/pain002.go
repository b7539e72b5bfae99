package message

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

type statusReport struct {
	Submission string         `xml:"OrgnlGrpInfAndSts>OrgnlMsgId"`
	Status     string         `xml:"OrgnlGrpInfAndSts>GrpSts"`
	Reasons    []statusReason `xml:"OrgnlGrpInfAndSts>StsRsnInf"`
	Counts     []statusCount  `xml:"OrgnlGrpInfAndSts>NbOfTxsPerSts"`
	Blocks     []blockStatus  `xml:"OrgnlPmtInfAndSts"`
}

type blockStatus struct {
	ID      string         `xml:"OrgnlPmtInfId"`
	Status  string         `xml:"PmtInfSts"`
	Reasons []statusReason `xml:"StsRsnInf"`
	Counts  []statusCount  `xml:"NbOfTxsPerSts"`
	Rows    []rowStatus    `xml:"TxInfAndSts"`
}

type rowStatus struct {
	originalIDs
	Status  string         `xml:"TxSts"`
	Reasons []statusReason `xml:"StsRsnInf"`
	Amount  isoxml.Amount  `xml:"OrgnlTxRef>Amt>InstdAmt"`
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

// missingIDs stand for the id of a file that the bank could not parse.
var missingIDs = []string{"", notProvided, "NOT PROVIDED", "NOTAVAILABLE", "NOT AVAILABLE", "UNKNOWN", "NONREF", "NA", "N/A"}

// fileName matches the name under which payhub has sent a submission.
var fileName = regexp.MustCompile(`([A-Z0-9]+)\.(?i:xml)`)

// ownName matches a submission's id within a name that the setting file.name has made.
var ownName = regexp.MustCompile(`S\d{6}[A-Z2-7]{14}`)

// submission returns the id that a report is about, which may be empty. isDeclared is false if OrgnlMsgId does not have it.
func (report statusReport) submission() (id string, isDeclared bool) {
	isID := func(text string) bool {
		isMissing := slices.Contains(missingIDs, strings.ToUpper(text))
		isName := fileName.MatchString(text) || ownName.MatchString(text) && ownName.FindString(text) != text
		return !isMissing && len(text) <= maxID && !isName
	}
	if id = strings.TrimSpace(report.Submission); isID(id) {
		return id, true
	}
	if len(report.Blocks) == 1 && isID(strings.TrimSpace(report.Blocks[0].ID)) {
		return strings.TrimSpace(report.Blocks[0].ID), false
	}
	if own := ownName.FindString(id + " " + textOf(report.Reasons)); own != "" {
		return own, false
	}
	if name := fileName.FindStringSubmatch(id + " " + textOf(report.Reasons)); name != nil {
		return name[1], false
	}
	return "", false
}

// judgement collects what a status report says.
type judgement struct {
	Reader
	// whole is the verdict on the file, or on the one block that payhub writes. parts has the reason codes of the blocks and rows.
	whole, parts verdict
	members      []rail.Push
	// listed counts the rows by their status.
	listed map[string]int
	// unclear is why rows that the report does not name may be rejected, and contradiction is why none of it can be believed.
	unclear, contradiction string
	// blamesRows is true if a row has a reason code that is not about the copy of a whole file.
	blamesRows, hasOtherPayee bool
	// otherPayees are the references of the rows whose names are not confirmed.
	otherPayees []string
}

// readStatusReport judges each row by itself. A mismatch of the whole puts the submission in doubt, and one without a submission only
// reaches an operator.
func (r Reader) readStatusReport(report statusReport) []rail.Response {
	id, isDeclared := report.submission()
	j := r.judge(report, id)
	response := rail.Response{Submission: id, SubmissionResult: j.conclude()}
	isReceipt := id != "" && response.Result.State == rail.Pending && len(response.Members) == 0
	if !isDeclared && !isReceipt { // An id from elsewhere may hold payouts for an operator, but must not pay or release them.
		response.Result = j.whole.doubt("the bank reports %.44q for a file, without its OrgnlMsgId", j.whole.status+" "+j.whole.code)
		response.Duplicate = false
		for i, push := range response.Members {
			response.Members[i] = rail.Push{Reference: push.Reference, Result: response.Result}
		}
	}
	if !j.hasOtherPayee {
		return []rail.Response{response}
	}
	const warning = "the Verification of Payee has not confirmed each name of the submission %q, so the bank may wait for your consent"
	unconfirmed := unclearResponse("", fmt.Sprintf(warning, id))
	unconfirmed.PayeeCheck = &rail.PayeeCheck{References: j.otherPayees}
	return []rail.Response{response, unconfirmed}
}

func unclearResponse(submission, reason string) rail.Response {
	response := rail.Response{Submission: submission}
	response.Result = rail.Result{State: rail.Mismatch, Reason: reason}
	return response
}

// judge applies a group status to the blocks, and a block's status to its rows.
func (r Reader) judge(report statusReport, id string) *judgement {
	group := r.refine(verdict{}, report.Status, report.Reasons)
	j := &judgement{Reader: r, whole: group, listed: map[string]int{}, hasOtherPayee: slices.Contains(otherPayeeStatuses, group.status)}
	counts := report.Counts
	for _, b := range report.Blocks {
		block := r.refine(group, b.Status, b.Reasons)
		j.addPart(block)
		// A bank may split the block, and then reports on parts that payhub cannot tell apart.
		if len(report.Blocks) == 1 && strings.EqualFold(strings.TrimSpace(b.ID), id) {
			j.whole = block
		}
		if len(b.Rows) == 0 && block.status != j.whole.status && block.state() != rail.Pending {
			j.unclear = fmt.Sprintf("the block %.35q has the status %.8q, and names none of its rows", b.ID, block.status)
		}
		for _, row := range b.Rows {
			j.addRow(row, r.refine(block, row.Status, row.Reasons))
		}
		counts = append(counts, b.Counts...)
	}
	for _, c := range counts {
		j.checkCount(verdict{status: strings.TrimSpace(c.Status)}, c.Count)
	}
	return j
}

func (j *judgement) addPart(v verdict) {
	j.parts.addCodes(v)
	j.hasOtherPayee = j.hasOtherPayee || slices.Contains(otherPayeeStatuses, v.status)
	if j.whole.state() == rail.Rejected && v.state() != rail.Rejected {
		j.contradiction = fmt.Sprintf("the bank gives a part the status %.8q, which contradicts its rejection of the whole", v.status)
	}
}

func (j *judgement) addRow(row rowStatus, v verdict) {
	j.addPart(v)
	j.listed[v.status]++
	if own := ownReference(row.EndToEnd, row.Instruction); own != "" && slices.Contains(otherPayeeStatuses, v.status) {
		j.otherPayees = append(j.otherPayees, own)
	}
	for _, reason := range row.Reasons {
		if code := reason.code(); code != "" && !slices.Contains(fileCopyCodes, code) {
			j.blamesRows = true
		}
	}
	// Only a row's own status may pay it, because an earlier report may have rejected it.
	isPaidByName := v.state() == rail.Done && strings.TrimSpace(row.Status) != ""
	repeatsWhole := v.status == j.whole.status && len(row.Reasons) == 0 && !isPaidByName
	push, err := j.member(row, v)
	push.Implied = push.Result.State == rail.Done && !isPaidByName
	switch {
	case repeatsWhole && push.Amount == nil: // An amount is news, because it may not be the payout's.
	case push.Result.State == rail.Pending && j.whole.state() != rail.Done:
	case err == nil:
		j.members = append(j.members, push)
	case push.Result.State != j.whole.state():
		j.unclear = fmt.Sprintf("%v, and has the status %.8q", err, v.status)
	}
}

// member returns an error beside the result of a row that has no reference.
func (r Reader) member(row rowStatus, v verdict) (push rail.Push, err error) {
	push.Result = r.result(v)
	hasOnlyReason := strings.TrimSpace(row.Status) == "" && len(row.Reasons) > 0
	mayBeException := v.status == "" || v.status == "PART" || v.state() == rail.Done
	if hasOnlyReason && mayBeException {
		push.Result = v.doubt("the bank gives it the reason %.35q, and no status", cmp.Or(v.code, NoReason))
	}
	if push.Result.State == rail.Done && row.Amount.Value != "" {
		amount, _ := row.Amount.Parse() // An invalid amount differs from the payout's, which puts that in doubt.
		push.Amount = &amount
	}
	push.Reference, err = row.reference()
	return push, err
}

// checkCount looks for rows that are counted and not named, and that a status of the whole would wrongly pay or release.
func (j *judgement) checkCount(v verdict, count int) {
	isProgress := j.whole.state() == rail.Pending && v.state() == rail.Done
	if count > j.listed[v.status] && v.state() != j.whole.state() && !isProgress {
		j.unclear = fmt.Sprintf("the bank counts %d rows with the status %.8q, and names %d", count, v.status, j.listed[v.status])
	}
}

func (j *judgement) conclude() rail.SubmissionResult {
	switch {
	case j.contradiction != "":
		return rail.SubmissionResult{Result: j.whole.doubt("%s", j.contradiction)}
	case j.unclear != "":
		return rail.SubmissionResult{Result: j.whole.doubt("%s", j.unclear), Members: j.members}
	case j.whole.state() != rail.Rejected:
		return rail.SubmissionResult{Result: j.result(j.whole), Members: j.members}
	case j.whole.duplicate != "" && !j.blamesRows:
		return rail.SubmissionResult{Result: rail.Result{State: rail.Pending}, Duplicate: true}
	}
	whole := j.whole
	whole.addCodes(j.parts) // A bank that rejects a file for its rows may give only their reasons.
	result := rail.SubmissionResult{Result: j.result(whole), Members: j.members}
	if result.Result.State == rail.Rejected {
		result.Result.Code = contract.CodeOther // A code such as AC04 is not about the payee of each member.
		result.Result.Reason = "the bank has rejected the whole file: " + result.Result.Reason
		result.Members = slices.DeleteFunc(j.members, func(p rail.Push) bool { return p.Result.State != rail.Rejected })
	}
	return result
}
