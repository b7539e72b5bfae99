package railtest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
)

const noFiles skip = "the rail exchanges no files"

// exchanger is submitter for the checks of files.
func exchanger(t trial) (rail.FileExchanger, error) {
	if _, err := submitter(t); err != nil {
		return nil, err
	}
	files, exchanges := t.Rail.(rail.FileExchanger)
	if !exchanges || t.can.Submissions.NoFiles {
		return nil, noFiles
	}
	return files, nil
}

// withStoredFile returns a submission as payhub passes it with each copy.
func withStoredFile(t trial, s rail.Submission) (rail.Submission, error) {
	files, err := exchanger(t)
	if errors.Is(err, noFiles) || !t.can.Submissions.StoresFile {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	file, err := files.WriteFile(s)
	s.File = &file
	return s, err
}

func sameFile(_ context.Context, t trial) error {
	files, err := exchanger(t)
	if err != nil {
		return err
	}
	s := newSubmission(t, t.Paid, t.Rejected)
	first, failed := files.WriteFile(s)
	if t.can.Submissions.StoresFile {
		s.File = &first
	}
	second, failedAgain := files.WriteFile(s)
	if err := cmp.Or(failed, failedAgain); err != nil {
		return err
	}
	if first.Name != second.Name || !bytes.Equal(first.Content, second.Content) {
		return errors.New("two files of one submission differ")
	}
	switch _, err := files.ReadFile(rail.File{Name: "noise", Content: []byte("this is no response")}); {
	case err == nil:
		return errors.New("a file that is no response gives no error")
	case errors.Is(err, rail.ErrReaderUnavailable):
		return fmt.Errorf("a file that is no response is not reported as unreadable: %w", err)
	}
	return nil
}

func filesGiveOutcomes(ctx context.Context, t trial) error {
	files, err := exchanger(t)
	if err != nil {
		return err
	}
	if t.Hub == nil || t.Hub.Carry == nil {
		return unproven{"no fake provider takes the file", "pass --listen and --portal"}
	}
	s := newSubmission(t, t.Paid, t.Rejected)
	file, err := files.WriteFile(s)
	if err != nil {
		return err
	}
	carried, err := t.Hub.Carry(ctx, file)
	if err != nil {
		return err
	}
	var all []rail.Response
	for _, response := range carried {
		read, err := files.ReadFile(response)
		if err == nil {
			err = checkNames(s, read)
		}
		if err != nil {
			return fmt.Errorf("the file %s: %w", response.Name, err)
		}
		all = append(all, read...)
	}
	outcomes := make([]rail.Result, len(s.Members))
	for i, op := range s.Members {
		if outcomes[i], err = reportedOutcome(op, all); err != nil {
			return err
		}
	}
	return cmp.Or(addBookedOutcomes(s, all, outcomes), t.expectOutcomes(s, outcomes))
}

// checkNames requires that a file says something about the members, and that its statuses name nothing else.
func checkNames(s rail.Submission, responses []rail.Response) error {
	isAbout := false
	for _, r := range responses {
		if r.Submission != "" && r.Submission != s.ID {
			return fmt.Errorf("it names the submission %q, expected %s", r.Submission, s.ID)
		}
		for _, push := range r.Members {
			isMember := slices.ContainsFunc(s.Members, push.Names)
			if !isMember && !r.Booked {
				return fmt.Errorf("its result for %q names no member", push.Reference)
			}
			isAbout = isAbout || isMember
		}
		isAbout = isAbout || r.Submission != "" || slices.ContainsFunc(r.Movements, func(m rail.Movement) bool { return m.Submission == s.ID })
	}
	if !isAbout {
		return errors.New("it has no status and no debit of the submission or its members")
	}
	return nil
}

// reportedOutcome returns what the statuses say about a member. Its own status outranks that of the whole.
func reportedOutcome(op rail.Operation, responses []rail.Response) (rail.Result, error) {
	var own, whole rail.Result
	for _, r := range responses {
		if isFinal(r.Result) && !r.Duplicate {
			whole = r.Result
		}
		for _, push := range r.Members {
			if r.Booked || push.Implied || !push.Names(op) || push.Result.State == rail.Pending {
				continue
			}
			result := push.ResultFor(op)
			if own.State != rail.Unknown && own.State != result.State {
				return own, fmt.Errorf("the member for %s is both %s and %s", op.Party.ID, describe(own), describe(result))
			}
			own = result
		}
		isImplied := func(p rail.Push) bool { return p.Implied && p.Names(op) }
		if slices.ContainsFunc(r.Members, isImplied) {
			whole = rail.Result{State: rail.Done}
		}
	}
	return cmp.Or(own, whole), nil
}

// addBookedOutcomes lets a statement pay the first member, and checks its amounts. A provider may debit the rejected member too.
func addBookedOutcomes(s rail.Submission, responses []rail.Response, outcomes []rail.Result) error {
	paid := s.Members[0]
	var debits []rail.Result
	for _, r := range responses {
		for _, push := range r.Members {
			if r.Booked && push.Names(paid) {
				debits = append(debits, push.ResultFor(paid))
			}
		}
		for _, m := range r.Movements {
			if m.Submission != s.ID {
				continue
			}
			if m.Amount.Neg() != s.Total() && m.Amount.Neg() != paid.Amount {
				return fmt.Errorf("the statement has %s for the submission, which is not the debit of all or of the paid members", m.Amount)
			}
			debits = append(debits, rail.Result{State: rail.Done})
		}
	}
	for _, debit := range debits {
		if err := expect("the debit of the member for "+paid.Party.ID, debit, rail.Done); err != nil {
			return err
		}
		outcomes[0] = cmp.Or(outcomes[0], debit)
	}
	return nil
}

// CarryTo returns a [Hub.Carry] that posts the file to each URL of a fake provider, and takes each response's body as a file.
func CarryTo(client *http.Client, urls ...string) func(context.Context, rail.File) ([]rail.File, error) {
	return func(ctx context.Context, submission rail.File) (responses []rail.File, _ error) {
		for _, url := range urls {
			content, err := postFile(ctx, client, url, submission)
			if err != nil {
				return nil, err
			}
			responses = append(responses, rail.File{Name: path.Base(url), Content: content})
		}
		return responses, nil
	}
}

func postFile(ctx context.Context, client *http.Client, url string, file rail.File) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(file.Content))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", file.MediaType)
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the provider's portal returned HTTP %d", response.StatusCode)
	}
	content, err := io.ReadAll(io.LimitReader(response.Body, rail.MaxFileSize+1))
	if len(content) > rail.MaxFileSize {
		return nil, fmt.Errorf("the provider's portal returned more than %d bytes", rail.MaxFileSize)
	}
	return content, err
}
