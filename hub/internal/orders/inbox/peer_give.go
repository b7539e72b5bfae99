package inbox

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// give offers a message to a peer. An error means that the peer's answer is not known, or was no answer: it is to be asked again,
// and may have the message already, which then is a repeat.
func (w *work) give(ctx context.Context, p Peer, m contract.Inbound) (peerAnswer, error) {
	body, err := json.Marshal(offered{Key: w.s.Key, Message: m})
	if err != nil {
		return "", err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimSuffix(p.URL, "/")+PeerPath, bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	r.Header.Set("Content-Type", "application/json")
	w.sign(r, p, body)
	response, err := p.client().Do(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, 64<<10))
	if err != nil {
		return "", err
	}
	var said answeredOffer
	if err := json.Unmarshal(text, &said); err != nil {
		return "", fmt.Errorf("status %d without a result", response.StatusCode)
	}
	if response.StatusCode != http.StatusOK || said.Answer != answerTaken && said.Answer != answerNotMine {
		return "", fmt.Errorf("status %d, %s: %s", response.StatusCode, said.Answer, said.Reason)
	}
	return said.Answer, nil
}
