package rail

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Submitter is a Rail whose provider takes payouts in sets, as one request or file. It sets [Capabilities.Submissions].
//
// payhub gathers payouts, seals them into a [Submission], and stores that before it calls Submit. It never calls Send or Query for a
// member: the outcomes come in a [SubmissionResult], a [Response] or a [Push].
type Submitter interface {
	// Submit sends a submission, and must not send anything after ctx ends. Every repeat has the same id and content.
	// After NotSent it is called again. After Unknown it is called again only with [SubmissionRules.DropsDuplicates].
	Submit(ctx context.Context, s Submission) SubmissionResult
	// QuerySubmission returns what the provider knows of a submission, which may never have been sent.
	// With [Capabilities.NoQuery] it is never called.
	QuerySubmission(ctx context.Context, s Submission) SubmissionResult
}

// MaxSubmissionSize is the most members that payhub puts into one submission.
const MaxSubmissionSize = 20_000

// SubmissionRules say when payhub seals a submission, and whether it may repeat one.
type SubmissionRules struct {
	// MaxSize is the most members that the provider takes at once. Zero means [MaxSubmissionSize].
	MaxSize int
	// Calendar has the cut-off times. A batch is sealed as soon as all its rows have joined or failed, and other payouts wait for the
	// next cut-off. Without cut-off times they wait for a minute.
	Calendar Calendar
	// DropsDuplicates is true if the provider executes a submission's id at most once, however often and however late it is sent.
	DropsDuplicates bool
	// Manual is true if operators carry the files of a [FileExchanger]. payhub never calls Submit, and a download counts as the sending.
	Manual bool
	// StoresFile has payhub store what [FileExchanger.WriteFile] returns for the first copy, and pass it as [Submission.File] with each copy.
	StoresFile bool
	// NoFiles is true if the rail is a [FileExchanger], but this provider has no files. payhub then calls neither method.
	NoFiles bool
	// SinglePayouts is true if the provider also takes one payout at a time. Only the rows of a batch then go in submissions, and every
	// other payout goes at once, by [Rail.Send].
	SinglePayouts bool
}

// Validate returns an error if payhub cannot follow the rules.
func (r SubmissionRules) Validate() error {
	if r.MaxSize < 0 || r.MaxSize > MaxSubmissionSize {
		return fmt.Errorf("the size of a submission must be between 1 and %d, not %d", MaxSubmissionSize, r.MaxSize)
	}
	return r.Calendar.Validate()
}

// Submission is a sealed set of payouts. It never changes.
type Submission struct {
	// ID has at most 35 letters and digits, and is never used for other members, also after a restore.
	ID       string
	SealedAt time.Time
	// ExecutionDate is the banking day at the sealing, such as "2026-12-31". See [Calendar.ExecutionDate].
	ExecutionDate string
	// Members are at least one payout, all in one currency. Each has its Reference, Kind, Party, Amount, Name, BankCode, Description
	// and Instruction, and a refund has Refunds.
	Members []Operation
	// File is the stored file, with [SubmissionRules.StoresFile]. Submit and WriteFile must use it as it is.
	File *File
	// Unstored is true if an earlier release has sent a copy, and has stored no file. Write the file as that release did.
	Unstored bool
	// ProviderReference is set only in a query. It is the first one of at most 128 bytes that a result has given the whole submission.
	ProviderReference string
}

// Total returns the sum of the members' amounts.
func (s Submission) Total() (total money.Amount) {
	for _, member := range s.Members {
		total.Currency = member.Amount.Currency
		total.Minor += member.Amount.Minor
	}
	return total
}

// SubmissionResult is what a provider says about a submission.
type SubmissionResult struct {
	// Result concerns the submission as a whole:
	//
	//   - Pending: the provider has received it. ExpectedBy may say when it will have finished.
	//   - Done: every member that Members does not list is paid.
	//   - Rejected: the provider has refused it, and pays no member of this copy. With Halted, as for a shortage, the members wait for
	//     a later submission. If payhub has sent more than one copy, a refusal rejects no member.
	//   - NotSent, from Submit: the request provably did not reach the provider.
	//   - None, from QuerySubmission: the provider has no such submission.
	//   - Unknown: anything else. Members still counts.
	Result Result
	// Duplicate is true if the provider says that it already had this id. payhub takes that as Pending, and ignores the rest.
	Duplicate bool
	// Members has the outcomes that are known. A member that it omits stays pending, unless Result is Done or Rejected. Do not report
	// a member as Rejected because it is a duplicate.
	Members []Push
}

// File is a document that goes to the provider or comes from it.
type File struct {
	Name, MediaType string
	Content         []byte
}

// MaxFileSize is the size of the largest file that payhub reads, in bytes.
const MaxFileSize = 32 << 20

// FileExchanger is a [Submitter] whose submissions and responses are files. Operators can download the one and upload the other.
type FileExchanger interface {
	// WriteFile returns the same bytes for the same submission, unless the rail sets [SubmissionRules.StoresFile].
	WriteFile(s Submission) (File, error)
	// ReadFile depends only on the file. payhub keeps and shows a file that gives an error, or that fits no submission. Operators read
	// the error. It leaves out what is no news about a payout, such as a statement's rows for charges.
	ReadFile(file File) ([]Response, error)
}

// ErrReaderUnavailable is wrapped by an error of [FileExchanger.ReadFile] that says nothing about the file. payhub then changes nothing.
var ErrReaderUnavailable = errors.New("the rail cannot read files now")

// Response is what a file says about one submission.
type Response struct {
	// Submission is the id. It is empty if the file names only members, as a statement or a return may. Only Members counts then.
	Submission string
	SubmissionResult
	// Booked is true if Members are entries of the tenant's account, and not statuses. The debit of a rejected member then waits for
	// its credit, because some providers debit each member first.
	Booked bool
	// Movements are the entries that Members does not describe in full: each sum for a submission, each credit that has a
	// member as its Reference, and each entry whose reference is cut, or only in its Text.
	Movements []Movement
	// PayeeCheck is set if the provider's Verification of Payee has not confirmed each name.
	PayeeCheck *PayeeCheck
}

// PayeeCheck names the payouts whose payees a provider has not confirmed.
type PayeeCheck struct {
	// References are those of their operations. They are empty if the provider names no member.
	References []string
}

// Mailbox is a [FileExchanger] that fetches the provider's files. payhub polls it at [Capabilities.PollEvery], by default each minute,
// stores each file before it reads it, and handles each content once. It never deletes a file.
type Mailbox interface {
	// ListFiles returns the names of the complete files, oldest first. A name must keep its content.
	ListFiles(ctx context.Context) (names []string, err error)
	FetchFile(ctx context.Context, name string) (File, error)
}
