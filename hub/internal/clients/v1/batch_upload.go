package v1

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

var (
	uploadParameters = []string{"fileName", "purpose", "executeAt", "institution", "program", "registeringInstitution"}
	// The format of a file is read from its content, so the media type only has to be plausible.
	uploadMediaTypes = []string{"application/octet-stream", "text/csv", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}
)

// upload creates a batch from a CSV file or a workbook. The file is the whole body, so a signature covers it and the query.
func (h batches) upload(r *rest.Request) (rest.Response, error) {
	err := r.CheckQuery(map[string]string{
		"fileName": "Text", "purpose": "Code", "institution": "Institution", "program": "Label", "registeringInstitution": "Label",
	})
	if err != nil {
		return rest.Response{}, err
	}
	executeAt, err := r.Time("executeAt")
	if err != nil {
		return rest.Response{}, err
	}
	if len(r.Content) == 0 {
		return rest.Response{}, rest.Invalid("body", "is empty: it must be a CSV file or an xlsx workbook")
	}
	e, err := envelopeOf(r, nil)
	if err != nil {
		return rest.Response{}, err
	}
	query := r.URL.Query()
	order := contract.BatchOrder{
		CorrelationID: e.Key, CreatedBy: e.CreatedBy, FileName: query.Get("fileName"), Purpose: query.Get("purpose"),
		ExecuteAt: millis(executeAt), Program: query.Get("program"), Institution: query.Get("registeringInstitution"),
	}
	return h.accept(r, order, payroll.SheetFile(r.Content, query.Get("institution")))
}
