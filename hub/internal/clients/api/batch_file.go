package api

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strings"

	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/platform/signature"
)

// maxFile bounds the body of a batch in bytes: some hundred thousand rows of CSV.
const maxFile = 32 << 20

// batchFile is the file of a batch as it came.
type batchFile struct {
	kind    string // csv or raw, as the header Type has it
	name    string
	body    []byte // of the request, which is what a signature covers
	content []byte
}

// readFile reads the body of a batch: a multipart form with one file, or a JSON array.
func readFile(r *http.Request) (f batchFile, p *Problem) {
	kind, parameters, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if kind == "text/plain" && strings.EqualFold(r.Header.Get(headerType), "raw") { // GovStack's application labels its JSON so.
		kind = "application/json"
	}
	if err != nil || kind != "multipart/form-data" && kind != "application/json" {
		return f, problem(http.StatusUnsupportedMediaType, codeFormat, "Content-Type must be multipart/form-data with a CSV file in the field data (or an xlsx file), or application/json with an array")
	}
	if e := r.Header.Get("Content-Encoding"); e != "" && e != "identity" {
		return f, problem(http.StatusUnsupportedMediaType, codeFormat, "a compressed body is not accepted")
	}
	if f.body, err = io.ReadAll(http.MaxBytesReader(nil, r.Body, maxFile)); err != nil {
		var tooLarge *http.MaxBytesError
		if errors.As(err, &tooLarge) {
			return f, problem(http.StatusRequestEntityTooLarge, codeFormat, fmt.Sprintf("the body is larger than %d bytes: send the rows as several batches", maxFile))
		}
		p = problem(http.StatusBadRequest, codeSyntax, "the body could not be read to its end")
		p.cause = err
		return f, p
	}
	if kind == "application/json" {
		f.kind, f.content = "raw", f.body
		return f, nil
	}
	f.kind = "csv"
	if err := f.take(parameters["boundary"]); err != nil {
		return f, problem(http.StatusBadRequest, codeMissing, "data "+err.Error()).at("data")
	}
	return f, nil
}

// take finds the one file of a form.
func (f *batchFile) take(boundary string) error {
	form := multipart.NewReader(bytes.NewReader(f.body), boundary)
	found := false
	for {
		part, err := form.NextRawPart()
		switch {
		case errors.Is(err, io.EOF) && found:
			return nil
		case errors.Is(err, io.EOF):
			return errors.New("is missing: the CSV file is a part of the form with this name")
		case err != nil:
			return errors.New("cannot be found: the body is not a multipart form with the boundary that Content-Type names")
		case part.FileName() == "" && part.FormName() != "data":
			continue
		case found:
			return errors.New("occurs more than once: send one file")
		}
		if f.content, err = io.ReadAll(part); err != nil {
			return errors.New("is cut off")
		}
		if found = true; printable(part.FileName(), maxHeader) {
			f.name = part.FileName()
		}
	}
}

// signed is what a signature covers: of a file that is signed as Payment Hub EE does, its lines, joined by line feeds.
func (f *batchFile) signed(by *signature.Verifier) []byte {
	if f.kind == "raw" || by == nil || by.Scheme() != signature.PHEE {
		return f.body
	}
	return []byte(strings.TrimSpace(strings.ReplaceAll(string(f.content), "\r\n", "\n")))
}

// rows returns the file for package payroll. payee is the payee's institution for a row that names none.
func (f *batchFile) rows(payee string) payroll.File {
	if f.kind == "raw" {
		return payroll.JSONFile(f.content, payee)
	}
	return payroll.SheetFile(f.content, payee)
}
