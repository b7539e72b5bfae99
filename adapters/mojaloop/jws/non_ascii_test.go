package jws

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"testing"
)

// The requests were signed by Mojaloop's sdk-standard-components 19.19.1, sent by axios 1.23.0, and recorded as they arrived.
func TestNonASCIIRequestsOfTheReferenceLibrary(t *testing.T) {
	var recording struct {
		PublicKey string
		Requests  []struct {
			Name    string
			Request []byte
		}
	}
	text, err := os.ReadFile("testdata/non_ascii.json")
	if err == nil {
		err = json.Unmarshal(text, &recording)
	}
	if err != nil {
		t.Fatal(err)
	}
	keys, err := ParsePublicKeys([]byte(recording.PublicKey))
	if err != nil || len(recording.Requests) != 4 {
		t.Fatal(len(recording.Requests), err)
	}
	for _, recorded := range recording.Requests {
		r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(recorded.Request)))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(r.Body)
		// The library keeps one byte of each character, so that signature does not name the party.
		valid := recorded.Name != "an id outside Latin-1"
		if err := Verify(Static{"Hub": keys}, r.Method, r.URL.EscapedPath(), r.Header, body); (err == nil) != valid {
			t.Errorf("%s: %v", recorded.Name, err)
		}
		if Verify(Static{"Hub": keys}, r.Method, "/parties/ALIAS/jos%C3%A8/error", r.Header, body) == nil {
			t.Errorf("%s: the signature is valid for another party", recorded.Name)
		}
	}
}
