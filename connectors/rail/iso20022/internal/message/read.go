package message

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/rowmatch"
	"github.com/payhub/payhub/internal/platform/filelimit"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// NoReason stands in [Reader.RejectionCodes] for a rejection that has no reason code.
const NoReason = "none"

// Reader reads the responses about one account.
type Reader struct {
	// Account is the id that the bank's statements give it.
	Account  string
	Currency money.Currency
	// RejectionCodes are further reasons with which RJCT proves that nothing is paid.
	RejectionCodes []string
	// Open decrypts a file and checks its signature.
	Open func(file []byte) ([]byte, error)
}

// Content is what a file says.
type Content struct {
	Responses []rail.Response
	Pages     []Page

	hasOwnAccount, hasForeignPayouts bool
	// reported has the submissions that its status reports name, even if they are cut off.
	reported []string
	budget   *filelimit.Budget
}

// Read reads an XML file or a zip archive of them. A file that cannot be read to its end gives no outcome. If it has a status report,
// which may reject any row, it puts that submission in doubt. Otherwise it is an error.
func (r Reader) Read(file []byte) (Content, error) {
	file, unopened := r.Open(file)
	if unopened != nil {
		return Content{}, unopened
	}
	content := Content{budget: filelimit.NewBudget(filelimit.MaxRecords)}
	read := r.readXML
	if bytes.HasPrefix(file, []byte("PK")) {
		read = r.readArchive
	}
	err := read(file, &content)
	if err == nil && content.hasForeignPayouts && !content.hasOwnAccount {
		err = errors.New("the file has payouts from another account than the rail's: " +
			"if the bank's statements give that account another id, set account.statementId")
	}
	if err == nil {
		return content, nil
	}
	if len(content.reported) == 0 {
		return Content{}, err
	}
	var doubts Content
	reason := "a file with its status report cannot be read: " + quotable(err.Error())
	for _, id := range slices.Compact(content.reported) {
		doubts.Responses = append(doubts.Responses, unclearResponse(id, reason))
	}
	return doubts, nil
}

// readArchive goes on after an unreadable part, to find the status reports behind it.
func (r Reader) readArchive(file []byte, into *Content) (failure error) {
	archive, err := filelimit.OpenZip(file)
	if err != nil {
		return err
	}
	files := 0
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		files++
		part, err := filelimit.Unpack(f)
		if err == nil {
			err = r.readXML(part, into)
		}
		if err != nil {
			failure = cmp.Or(failure, fmt.Errorf("%.100q: %w", f.Name, err))
		}
	}
	if files == 0 {
		return errors.New("the archive is empty")
	}
	return failure
}

// readXML finds the messages at any depth, because some banks put them into an envelope.
func (r Reader) readXML(file []byte, into *Content) error {
	decoder, err := isoxml.NewDecoder(file, into.budget)
	if err != nil {
		return err
	}
	for messages := 0; ; {
		token, err := decoder.Token()
		switch {
		case errors.Is(err, io.EOF) && messages == 0:
			return errors.New("the file is not pain.002, pacs.004, camt.052, camt.053 or camt.054")
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		start, isStart := token.(xml.StartElement)
		if !isStart {
			continue
		}
		found, err := r.readMessage(decoder, start, into)
		if err != nil {
			return err
		}
		if found {
			messages++
		}
	}
}

func (r Reader) readMessage(decoder *xml.Decoder, start xml.StartElement, into *Content) (found bool, err error) {
	switch start.Name.Local {
	case "CstmrPmtStsRpt":
		var report statusReport
		err = decoder.DecodeElement(&report, &start)
		if id, _ := report.submission(); id != "" {
			into.reported = append(into.reported, id)
		}
		into.Responses = append(into.Responses, r.readStatusReport(report)...)
		return true, err
	case "PmtRtr":
		var message paymentReturn
		if err = decoder.DecodeElement(&message, &start); err != nil {
			return true, err
		}
		response, err := readReturn(message)
		into.Responses = append(into.Responses, response)
		return true, err
	case "Stmt", "Rpt", "Ntfctn":
		report := accountReport{Entries: entries{currency: r.Currency, budget: into.budget}}
		if err = decoder.DecodeElement(&report, &start); err != nil {
			return true, err
		}
		return true, r.readAccountReport(report, start.Name.Local == "Stmt", into)
	}
	return false, nil
}

// ownReference returns the operation that the first of some short references names. It is empty if none is payhub's.
func ownReference(written ...string) string {
	return rowmatch.Identify(rowmatch.Row{References: written}).Operation
}
