package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
)

// Registry says where schemas are kept: a registry with the API of Confluent's.
type Registry struct {
	// URL is the registry's address; several of one registry have commas between them.
	URL string `koanf:"url"`
	// User and Password, or Token, show who payhub is.
	User     string `koanf:"user"`
	Password string `koanf:"password"`
	Token    string `koanf:"token"`
	// Subject is what the schema is filed under: topic (TOPIC-value), record (payhub.record.v1.Record) or topic-record (both).
	Subject string `koanf:"subject"`
	// Never leaves it to somebody else to register the schema.
	Never bool `koanf:"never"`
	// TLS is for https; the authorities of the system are trusted without it.
	TLS *TLS `koanf:"tls"`
}

// The words of Registry.Subject.
const (
	byTopic       = "topic"
	byRecord      = "record"
	byTopicRecord = "topic-record"
)

// errRegistry means that a schema cannot be had now.
var errRegistry = errors.New("schema registry")

// registry knows the schemas that it was asked for.
type registry struct {
	settings Registry
	client   *sr.Client

	sync.Mutex
	ids   map[string]int       // by subject
	avros map[int]*avro.Schema // by id; nil is a schema of another kind
}

func newRegistry(s Registry, timeout time.Duration) (*registry, error) {
	s.Subject = cmp.Or(s.Subject, byTopic)
	if s.URL == "" {
		return nil, errors.New("registry.url is missing")
	}
	if err := oneOf("registry.subject", s.Subject, byTopic, byRecord, byTopicRecord); err != nil {
		return nil, err
	}
	options := []sr.ClientOpt{sr.URLs(strings.Split(s.URL, ",")...), sr.UserAgent("payhub"), sr.HTTPClient(&http.Client{Timeout: timeout})}
	if s.User != "" {
		options = append(options, sr.BasicAuth(s.User, s.Password))
	}
	if s.Token != "" {
		options = append(options, sr.BearerToken(s.Token))
	}
	if s.TLS != nil {
		config, err := s.TLS.config()
		if err != nil {
			return nil, fmt.Errorf("registry.%w", err)
		}
		options = append(options, sr.DialTLSConfig(config))
	}
	client, err := sr.NewClient(options...)
	return &registry{settings: s, client: client, ids: map[string]int{}, avros: map[int]*avro.Schema{}}, err
}

// subject is the name of the schema of a topic's values.
func (r *registry) subject(topic string) string {
	record := string((&recordpb.Record{}).ProtoReflect().Descriptor().FullName())
	return map[string]string{byTopic: topic + "-value", byRecord: record, byTopicRecord: topic + "-" + record}[r.settings.Subject]
}

// id gives the number of the schema of a topic's values. It registers the schema, unless the settings leave that to others.
func (r *registry) id(ctx context.Context, topic string, schema sr.Schema) (int, error) {
	r.Lock()
	defer r.Unlock()
	subject := r.subject(topic)
	if id, known := r.ids[subject]; known {
		return id, nil
	}
	if r.settings.Never {
		found, err := r.client.LookupSchema(ctx, subject, schema)
		if err != nil {
			return 0, fmt.Errorf("%w: subject %s does not have this version's schema (fix: register it, or do not set registry.never): %w", errRegistry, subject, err)
		}
		r.ids[subject] = found.ID
		return found.ID, nil
	}
	id, err := r.client.RegisterSchema(ctx, subject, schema, -1, -1)
	if err != nil {
		return 0, fmt.Errorf("%w: the schema cannot be registered as %s: %w", errRegistry, subject, err)
	}
	r.ids[subject] = id
	return id, nil
}

// avro gives the schema that a record was written with; nil if it is not of Avro.
func (r *registry) avro(ctx context.Context, id int) (*avro.Schema, error) {
	r.Lock()
	defer r.Unlock()
	if schema, known := r.avros[id]; known {
		return schema, nil
	}
	found, err := r.client.SchemaByID(ctx, id)
	var answer *sr.ResponseError
	if errors.As(err, &answer) && answer.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("it names the schema %d, which the registry does not have", id)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: schema %d: %w", errRegistry, id, err)
	}
	if found.Type == sr.TypeAvro {
		if r.avros[id], err = avro.Parse(found.Schema); err != nil {
			delete(r.avros, id)
			return nil, fmt.Errorf("it names the schema %d, which is broken: %w", id, err)
		}
		return r.avros[id], nil
	}
	r.avros[id] = nil
	return nil, nil
}
