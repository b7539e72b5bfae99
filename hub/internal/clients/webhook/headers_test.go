package webhook

import (
	"bytes"
	"errors"
	"testing"
)

func TestHeadersOpenOnlyForTheirWebhookAndKey(t *testing.T) {
	key := Key("the hub's key")
	encrypted := key.encryptHeaders("a", []byte(`{"Authorization":"canary"}`))
	headers, err := key.headersOf(webhook{ID: "a", Headers: encrypted})
	if err != nil || headers["Authorization"] != "canary" || bytes.Contains(encrypted, []byte("canary")) {
		t.Errorf("%q is read as %v, %v", encrypted, headers, err)
	}
	_, ofOtherWebhook := key.headersOf(webhook{ID: "b", Headers: encrypted})
	_, withOtherKey := Key("another key").headersOf(webhook{ID: "a", Headers: encrypted})
	if !errors.Is(ofOtherWebhook, errForeignHeaders) || !errors.Is(withOtherKey, errForeignHeaders) {
		t.Errorf("another webhook gets %v, and another key %v", ofOtherWebhook, withOtherKey)
	}
}
