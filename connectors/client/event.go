package client

import (
	"encoding/json"
	"net/http"
	"strings"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// VerifyWebhook returns the event of a delivery, or an error if its signature is wrong or old. body must be the bytes as they came.
func VerifyWebhook(secret string, body []byte, header http.Header) (event Event, err error) {
	verifier, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		return event, err
	}
	if err := verifier.Verify(body, header); err != nil {
		return event, err
	}
	err = json.Unmarshal(body, &event)
	return event, err
}

// UnmarshalJSON implements json.Unmarshaler. It moves the event's data to Payment or Batch. An event of a later hub may have neither.
func (e *Event) UnmarshalJSON(text []byte) error {
	type fields Event // without this method
	envelope := struct {
		*fields
		Data json.RawMessage `json:"data"`
	}{fields: (*fields)(e)}
	if err := json.Unmarshal(text, &envelope); err != nil || envelope.Data == nil {
		return err
	}
	switch subject, _, _ := strings.Cut(e.Type, "."); subject {
	case "payment":
		return json.Unmarshal(envelope.Data, &e.Payment)
	case "batch":
		return json.Unmarshal(envelope.Data, &e.Batch)
	}
	return nil
}
