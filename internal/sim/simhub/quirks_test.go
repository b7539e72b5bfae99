//go:build integration || slow

package simhub

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/platform/canonical"
)

func TestQuirksOnTheWire(t *testing.T) {
	const id = "01JB7Q2M4N5P6R7S8T9V0W1X2A"
	expiry := func(w *world) {
		w.expireBulk(start, &bulk{id: id, payer: "red", version: fspiop.V2_0, transfers: []*Transfer{{ID: id}}})
	}
	commit := func(w *world) {
		w.notify(start, &Transfer{ID: id, Payee: "red", State: fspiop.StateCommitted, Completed: start}, fspiop.V2_0)
	}
	conversion := func(w *world) {
		body := fspiop.FXTransfersPut{ConversionState: fspiop.StateCommitted}
		w.send(start, "red", w.own(start, http.MethodPatch, "/fxTransfers/"+id, fspiop.V2_0, "red", body))
	}
	for name, c := range map[string]struct {
		send                func(*world)
		quirks, iso, sorted bool
		mediaType           fspiop.Resource
		uri, member         string
	}{
		"no fault":        {send: expiry, sorted: true, mediaType: "bulkTransfers", uri: "/bulkTransfers/", member: "3303"},
		"an expired bulk": {send: expiry, quirks: true, mediaType: "transfers", uri: "/red/bulkTransfers/", member: "3303"},
		"ISO 20022":       {send: commit, quirks: true, iso: true, mediaType: "iso20022.transfers", uri: "/transfers/", member: "COMM"},
		"a conversion": {
			send: conversion, quirks: true, sorted: true, mediaType: "fxTransfers", uri: "/fxTransfers/", member: "transferState",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, red := newWorld(t, Options{ISO20022: c.iso}), &outsider{}
			server := httptest.NewServer(red)
			defer server.Close()
			setup := Setup{Participants: []Participant{{FSPID: "red", URL: server.URL}}}
			if c.quirks {
				setup.Faults = []Fault{{Kind: Quirks, Share: 1}}
			}
			if err := w.Apply(setup); err != nil {
				t.Fatal(err)
			}
			c.send(w)
			w.settle()
			if len(red.messages()) != 1 {
				t.Fatal(w.dump())
			}
			m := red.messages()[0]
			if err := jws.Verify(w.Keys(), m.Method, c.uri+id, m.Header, m.Body); err != nil {
				t.Error(err)
			}
			if got := m.Header.Get("Content-Type"); got != fspiop.ContentType(c.mediaType, fspiop.V2_0) {
				t.Errorf("the media type is %s", got)
			}
			sorted, _ := canonical.JSON(m.Body)
			if err := jws.Verify(w.Keys(), m.Method, c.uri+id, m.Header, sorted); (err == nil) != c.sorted {
				t.Errorf("verifying the sorted body: %v", err)
			}
			if !bytes.Contains(m.Body, []byte(c.member)) {
				t.Errorf("%s lacks %s", m.Body, c.member)
			}
		})
	}
}
