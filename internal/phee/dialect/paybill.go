package dialect

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
)

const maxValidation = 64 << 10

var validatorClient = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// ValidatePaybill passes a paybill's validation to the connector of an account system, and returns its response. The address comes from
// the settings alone.
func (s *Settings) ValidatePaybill(ctx context.Context, tenant, ams string, body []byte) (json.RawMessage, error) {
	address, err := url.JoinPath(s.Validators[ams], "api/v1/paybill/validate", ams)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("accountHoldingInstitutionId", tenant)
	response, err := validatorClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxValidation))
	var verdict struct{ Reconciled *bool }
	if err != nil || response.StatusCode != http.StatusOK || json.Unmarshal(text, &verdict) != nil || verdict.Reconciled == nil {
		return nil, errors.Join(err, fmt.Errorf("the connector's response has the status %d, and no verdict", response.StatusCode))
	}
	return text, nil
}
