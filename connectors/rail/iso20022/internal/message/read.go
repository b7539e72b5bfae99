package message

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// NoReason stands in [Reader.RejectionCodes] for a rejection that has no reason code.
const NoReason = "none"

// maxUnpacked bounds the files of an archive together, in bytes.
const maxUnpacked = 2 * rail.MaxFileSize

// Reader reads the responses about one account.
type Reader struct {
	// Account is the id that the bank's statements give it.
	Account  string
	Currency money.Currency
	// RejectionCodes are further reasons with which RJCT proves that nothing is paid.
	RejectionCodes []string
}

// Content is what a file says.
type Content struct {
	Responses []rail.Response
	Pages     []Page

	hasOwnAccount, hasForeignPayouts bool
}

// Read reads an XML file or a zip archive of them. A file counts whole or not at all, so a truncated one says nothing.
func (r Reader) Read(file []byte) (Content, error) {
	var content Content
	read := r.readXML
	if bytes.HasPrefix(file, []byte("PK")) {
		read = r.readArchive
	}
	if err := read(file, &content); err != nil {
		return Content{}, err
	}
	if content.hasForeignPayouts && !content.hasOwnAccount {
		return Content{}, errors.New("the file has payouts from another account than the rail's: " +
			"if the bank's statements give that account another id, set account.statementId")
	}
	return content, nil
}

func (r Reader) readArchive(file []byte, into *Content) error {
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return err
	}
	left, files := uint64(maxUnpacked), 0
	for _, f := range archive.File {
		if f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			continue
		}
		if f.UncompressedSize64 > left { // package zip reads no more than the declared size
			return fmt.Errorf("the archive holds more than %d MiB", maxUnpacked>>20)
		}
		left, files = left-f.UncompressedSize64, files+1
		if err := r.readArchived(f, into); err != nil {
			return fmt.Errorf("%.100q: %w", f.Name, err)
		}
	}
	if files == 0 {
		return errors.New("the archive is empty")
	}
	return nil
}

func (r Reader) readArchived(f *zip.File, into *Content) error {
	opened, err := f.Open()
	if err != nil {
		return err
	}
	defer opened.Close()
	file, err := io.ReadAll(opened)
	if err != nil {
		return err
	}
	return r.readXML(file, into)
}

// readXML finds the messages at any depth, because some banks put them into an envelope.
func (r Reader) readXML(file []byte, into *Content) error {
	decoder, err := isoxml.NewDecoder(file)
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
	var response rail.Response
	switch start.Name.Local {
	case "CstmrPmtStsRpt":
		var report statusReport
		if err = decoder.DecodeElement(&report, &start); err == nil {
			response, err = r.readStatusReport(report)
		}
	case "PmtRtr":
		var message paymentReturn
		if err = decoder.DecodeElement(&message, &start); err == nil {
			response, err = readReturn(message)
		}
	case "Stmt", "Rpt", "Ntfctn":
		var report accountReport
		if err = decoder.DecodeElement(&report, &start); err != nil {
			return true, err
		}
		return true, r.readAccountReport(report, start.Name.Local == "Stmt", into)
	default:
		return false, nil
	}
	into.Responses = append(into.Responses, response)
	return true, err
}

// ownReference returns the operation that the first of some short references names. It is empty if none is payhub's.
func ownReference(written ...string) string {
	for _, text := range written {
		text = strings.TrimSpace(text)
		if reference := rail.ExpandReference(text); reference != text {
			return reference
		}
	}
	return ""
}
