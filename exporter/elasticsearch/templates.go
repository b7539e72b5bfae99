package elasticsearch

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

// busy are the kinds of which there are many: their indexes have three shards, as Zeebe's.
var busy = map[record.ValueType]bool{
	record.JobValue: true, record.ProcessInstanceValue: true, record.VariableValue: true, record.ProcessEventValue: true,
	record.MessageValue: true, record.MessageSubscriptionValue: true, record.ProcessMessageSubscriptionValue: true, record.TimerValue: true,
}

// template is one that is put on the server.
type template struct {
	path string
	body object
}

// templates are all that a version needs. Fields that no template names are kept and not searched, so that a record is
// never refused because it is new. The component comes first: the others are made of it.
func (s *sink) templates() []template {
	settings := object{"index.queries.cache.enabled": false, "number_of_replicas": s.settings.Replicas}
	if s.settings.Retention > 0 && !s.opensearch {
		settings["index.lifecycle.name"] = s.settings.Policy
	}
	list := []template{{"/_component_template/" + s.names.prefix, object{
		"template": object{"settings": settings, "mappings": object{"dynamic": false, "properties": envelope()}},
	}}}
	for _, t := range record.ValueTypes() {
		if t == record.VariablesValue {
			continue // goes out as records of VARIABLE
		}
		shards := 1
		if busy[t] {
			shards = 3
		}
		value := object{"dynamic": false, "properties": properties(reflect.TypeOf(record.NewValue(t)).Elem())}
		list = append(list, s.indexTemplate(kind(t), shards, object{"value": value}))
	}
	list = append(list, s.indexTemplate(kind(audit.PaymentEvent), 1, object{
		"id": keyword, "type": keyword, "subject": keyword, "time": object{"type": "date"},
		"data": object{"dynamic": false, "properties": paymentProperties()},
	}))
	return append(list, s.indexTemplate(refused, 1, object{"document": stored, "reason": object{"type": "text"}}))
}

func (s *sink) indexTemplate(kind string, shards int, fields object) template {
	if s.settings.Shards > 0 {
		shards = s.settings.Shards
	}
	name := s.names.template(kind)
	return template{"/_index_template/" + name, object{
		"index_patterns": []string{name + "_*"}, "composed_of": []string{s.names.prefix}, "priority": 20,
		"template": object{
			"settings": object{"number_of_shards": shards},
			"aliases":  object{s.names.alias(kind): object{}},
			"mappings": object{"properties": fields},
		},
	}}
}

// putTemplates puts the templates unless the server has exactly these: the last one tells by a hash of them all.
func (s *sink) putTemplates(ctx context.Context) error {
	list := s.templates()
	text, err := json.Marshal(list[0].body)
	if err != nil {
		return err
	}
	hash := sha256.New()
	hash.Write(text)
	for _, t := range list[1:] {
		text, err := json.Marshal(t.body)
		if err != nil {
			return err
		}
		hash.Write(text)
	}
	last := &list[len(list)-1]
	mark := hex.EncodeToString(hash.Sum(nil))
	last.body["_meta"] = object{"payhub": mark}
	var there struct {
		Templates []struct {
			Template struct {
				Meta struct {
					Payhub string `json:"payhub"`
				} `json:"_meta"`
			} `json:"index_template"`
		} `json:"index_templates"`
	}
	err = s.client.call(ctx, http.MethodGet, last.path, nil, &there)
	var no *refusal
	switch {
	case errors.As(err, &no) && no.status == http.StatusNotFound:
	case err != nil:
		return err
	case len(there.Templates) == 1 && there.Templates[0].Template.Meta.Payhub == mark:
		return nil
	}
	for _, t := range list {
		text, err := json.Marshal(t.body)
		if err != nil {
			return err
		}
		if err := s.client.call(ctx, http.MethodPut, t.path, text, nil); err != nil {
			return fmt.Errorf("put %s: %w", t.path, err)
		}
	}
	return nil
}

// paymentProperties maps the fields of a payment event's data that are searched.
func paymentProperties() object {
	fields := object{"sequence": object{"type": "integer"}, "amount": object{"properties": object{"amount": keyword, "currency": keyword}}}
	for _, name := range []string{"transactionId", "processInstanceKey", "clientCorrelationId", "tenantId", "payeeTenantId", "refundOf", "state", "code"} {
		fields[name] = keyword
	}
	return fields
}
