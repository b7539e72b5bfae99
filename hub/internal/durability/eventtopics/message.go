package eventtopics

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/mask"
)

// envelope is that of a [feed.Event]. It has no personal data, and is not masked.
type envelope struct {
	ID        string    `json:"id"`
	Type      string    `json:"type"`
	Timestamp time.Time `json:"timestamp"`
}

// The masker treats a value by the member that holds it. These make it treat all of the data as a payment, or as a journal's entry.
const (
	asPayment = `{"instruction":`
	asEntry   = `{"sequence":0,"variables":`
)

type encoder struct {
	masker *mask.Masker // nil masks nothing
	buffer bytes.Buffer
}

func (c *encoder) event(topic, tenant string, e feed.Event) (kafka.Message, error) {
	subject, data := e.Data.ID, any(&e.Data)
	if e.Batch != nil {
		subject, data = e.Batch.ID, e.Batch
	}
	c.maskParty(&e.Data.From)
	c.maskParty(&e.Data.To)
	value, err := c.encode(envelope{e.ID, e.Type, e.Timestamp}, asPayment, data)
	return kafka.Message{Topic: topic, Key: []byte(tenant + "/" + subject), Value: value}, err
}

// maskParty gives a party's identifiers the treatment that they have in records. The masker takes a field named id for harmless.
func (c *encoder) maskParty(p *public.Party) {
	if c.masker != nil {
		p.ID, p.SubID = c.masker.Value("partyIdentifier", p.ID), c.masker.Value("partySubIdOrType", p.SubID)
	}
}

// action masks an action as the audit stream masks the variables that it consists of.
func (c *encoder) action(topic string, a ops.Action) (kafka.Message, error) {
	id := uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "action %s %d %s", a.Action.ID, a.ChangedAt, a.State))
	head := envelope{id.String(), "action." + strings.ToLower(string(a.State)), time.UnixMilli(a.ChangedAt).UTC()}
	value, err := c.encode(head, asEntry, a)
	return kafka.Message{Topic: topic, Key: []byte(a.Action.ID), Value: value}, err
}

func (c *encoder) encode(head envelope, start string, data any) ([]byte, error) {
	c.buffer.Reset()
	c.buffer.WriteString(start)
	if err := json.NewEncoder(&c.buffer).Encode(data); err != nil {
		return nil, fmt.Errorf("encode the event %s: %w", head.ID, err)
	}
	c.buffer.WriteByte('}')
	text := c.buffer.Bytes()
	if c.masker != nil {
		text = c.masker.Record(text)
	}
	text, isObject := bytes.CutPrefix(text, []byte(start))
	if !isObject {
		return nil, fmt.Errorf("the event %s is nested too deeply to be masked", head.ID)
	}
	value, err := json.Marshal(head)
	if err != nil {
		return nil, err
	}
	return slices.Concat(value[:len(value)-1], []byte(`,"data":`), bytes.TrimSuffix(text, []byte("\n}")), []byte("}")), nil
}
