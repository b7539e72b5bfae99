package bank

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

// Remote is a stateless adapter for a core that finds a posting by its reference. It sends each write once. Its paths and messages are
// those of the bank in memory, so replace them with your core's. Serve it through [Stateless].
type Remote struct {
	URL    string
	Client *http.Client
}

// Stateless rejects the writes of a hub that would repeat them, because the core would post each copy.
func Stateless(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isWrite := r.Method == http.MethodPost && r.URL.Path != "/validations"
		if isWrite && r.Header.Get("Payhub-At-Most-Once") != "true" {
			http.Error(w, "the adapter is stateless, so its tenant must set accountSystem.stateless", http.StatusBadRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Hold reserves an amount.
func (c Remote) Hold(o Operation) (Receipt, error) {
	return call[Receipt](c, http.MethodPost, "/holds", o)
}

// Release ends a hold without a posting.
func (c Remote) Release(o Operation) (Receipt, error) {
	return call[Receipt](c, http.MethodPost, "/releases", o)
}

// Post debits or credits an account.
func (c Remote) Post(o Operation) (Receipt, error) {
	return call[Receipt](c, http.MethodPost, "/postings", o)
}

// Find searches the core for an executed operation.
func (c Remote) Find(reference string) (Receipt, error) {
	return call[Receipt](c, http.MethodGet, "/operations?reference="+url.QueryEscape(reference), nil)
}

// Party finds the account of an alias.
func (c Remote) Party(kind, id string) (Account, error) {
	return call[Account](c, http.MethodGet, "/parties?"+url.Values{"type": {kind}, "id": {id}}.Encode(), nil)
}

// Account reads an account.
func (c Remote) Account(id string) (Account, error) {
	return call[Account](c, http.MethodGet, accountPath(id), nil)
}

// Statement lists the postings after a sequence number.
func (c Remote) Statement(id string, after, limit int) (Statement, error) {
	return call[Statement](c, http.MethodGet, fmt.Sprintf("%s/statement?after=%d&limit=%d", accountPath(id), after, limit), nil)
}

// Holds lists the open holds that were placed before a time.
func (c Remote) Holds(before time.Time, limit int) ([]Receipt, error) {
	path := fmt.Sprintf("/holds?before=%s&limit=%d", before.UTC().Format(time.RFC3339Nano), limit)
	page, err := call[struct{ Holds []Receipt }](c, http.MethodGet, path, nil)
	return page.Holds, err
}

// Open opens a test account.
func (c Remote) Open(id string, a Account) (Account, error) {
	return call[Account](c, http.MethodPut, "/sandbox"+accountPath(id), a)
}

// SetStatus freezes, unfreezes or closes a test account.
func (c Remote) SetStatus(id, status string) (Account, error) {
	return call[Account](c, http.MethodPut, "/sandbox"+accountPath(id)+"/status", Account{Status: status})
}

func accountPath(id string) string { return "/accounts/" + url.PathEscape(id) }

// call returns a Rejection only for the core's own code, because a gateway can fail after the core has posted.
func call[T any](c Remote, method, path string, body any) (result T, err error) {
	var text []byte
	if body != nil {
		if text, err = json.Marshal(body); err != nil {
			return result, err
		}
	}
	request, err := http.NewRequest(method, c.URL+path, bytes.NewReader(text))
	if err != nil {
		return result, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.Client.Do(request)
	if err != nil {
		return result, errors.Unwrap(err) // The URL may have a phone number.
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(response.Body); err != nil {
		return result, err
	}
	switch response.StatusCode {
	case http.StatusOK:
		err = json.Unmarshal(text, &result)
		return result, err
	case http.StatusTooManyRequests:
		return result, ErrBusy
	case http.StatusNotFound, http.StatusUnprocessableEntity:
		var rejection Rejection
		if json.Unmarshal(text, &rejection) == nil && rejection.Code != "" {
			return result, &rejection
		}
	}
	return result, fmt.Errorf("the core returned HTTP %d", response.StatusCode)
}
