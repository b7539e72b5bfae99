// Package elasticsearch writes the audit stream into indexes of Elasticsearch (7.10 and later) or OpenSearch, with the
// names, fields and templates of Zeebe's exporter, so that boards and queries made for that find what they look for
// (docs/guides/integrate/audit.md).
//
// This package is not part of the supported API, and may change in any release.
package elasticsearch

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// Settings are those of an exporter of the kind elasticsearch.
type Settings struct {
	// URL is where the API is; several addresses of one cluster have commas between them.
	URL string `koanf:"url"`
	// User and Password, or an API key as the server gives it (base64 of id:key), are sent along.
	User     string `koanf:"user"`
	Password string `koanf:"password"`
	APIKey   string `koanf:"apiKey"`
	// CA is a file with the certificates to trust, in place of the system's; Cert and Key are shown to the server.
	CA   string `koanf:"ca"`
	Cert string `koanf:"cert"`
	Key  string `koanf:"key"`
	// Prefix begins the names of indexes, aliases and templates: zeebe-record.
	Prefix string `koanf:"prefix"`
	// Suffix ends the names of indexes; letters are those of Zeebe's indexSuffixDatePattern: yyyy-MM-dd.
	Suffix string `koanf:"suffix"`
	// Shards of each index; 0 is 3 where there are many records and 1 elsewhere. Replicas of each shard: 0.
	Shards   int `koanf:"shards"`
	Replicas int `koanf:"replicas"`
	// Templates puts the templates at each start: true.
	Templates *bool `koanf:"templates"`
	// Retention deletes indexes that are older, by a policy of the server, which has the name Policy:
	// zeebe-record-retention-policy. 0 deletes nothing.
	Retention time.Duration `koanf:"retention"`
	Policy    string        `koanf:"policy"`
	// BulkItems and BulkBytes bound a request: 1,000 and 10 MB.
	BulkItems int `koanf:"bulkItems"`
	BulkBytes int `koanf:"bulkBytes"`
	// Timeout is for one request: 30 s.
	Timeout time.Duration `koanf:"timeout"`
}

// Sinks makes what gives a partition's sink. version is what the records have as brokerVersion. An error names the
// setting that is wrong.
func (s Settings) Sinks(version string) (func() audit.Sink, error) {
	s.applyDefaults()
	if err := s.check(); err != nil {
		return nil, err
	}
	layout, err := dateLayout(s.Suffix)
	if err != nil {
		return nil, err
	}
	c, err := newClient(&s)
	if err != nil {
		return nil, err
	}
	names := names{prefix: s.Prefix, version: strings.ToLower(version), layout: layout}
	return func() audit.Sink { return &sink{settings: s, client: c.clone(), names: names} }, nil
}

func (s *Settings) applyDefaults() {
	if s.Prefix == "" {
		s.Prefix = "zeebe-record"
	}
	if s.Suffix == "" {
		s.Suffix = "yyyy-MM-dd"
	}
	if s.Policy == "" {
		s.Policy = s.Prefix + "-retention-policy"
	}
	if s.Timeout == 0 {
		s.Timeout = 30 * time.Second
	}
	if s.BulkItems == 0 {
		s.BulkItems = 1000
	}
	if s.BulkBytes == 0 {
		s.BulkBytes = 10_000_000
	}
}

// prefixForm is what names of indexes may begin with. An underscore ends the prefix, so there is none in it.
var prefixForm = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*$`)

func (s *Settings) check() error {
	if s.URL == "" {
		return errors.New("url is missing: set the API's address, such as https://search.example.com:9200")
	}
	for _, one := range strings.Split(s.URL, ",") {
		u, err := url.Parse(strings.TrimSpace(one))
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return errors.New("url must be http://host:port or https://host:port, several with commas between them")
		}
		if u.User != nil {
			return errors.New("url must not hold a password: use user and password")
		}
	}
	switch {
	case !prefixForm.MatchString(s.Prefix):
		return fmt.Errorf("prefix %q must consist of lower-case letters, digits, dots and hyphens", s.Prefix)
	case (s.User == "") != (s.Password == ""):
		return errors.New("user and password go together")
	case s.User != "" && s.APIKey != "":
		return errors.New("user and apiKey are both set: use one of them")
	case (s.Cert == "") != (s.Key == ""):
		return errors.New("cert and key go together")
	case s.Shards < 0 || s.Replicas < 0 || s.BulkItems < 0 || s.BulkBytes < 0 || s.Timeout < 0:
		return errors.New("shards, replicas, bulkItems, bulkBytes and timeout must not be negative")
	case s.Retention != 0 && s.Retention < time.Hour:
		return errors.New("retention must be at least 1h")
	}
	return nil
}

// dateLayout turns a pattern of Java's into a layout of Go's.
func dateLayout(pattern string) (string, error) {
	layout := strings.NewReplacer("yyyy", "2006", "MM", "01", "dd", "02", "HH", "15").Replace(pattern)
	if strings.ContainsFunc(layout, func(r rune) bool { return !strings.ContainsRune("0123456789-._", r) }) {
		return "", fmt.Errorf("suffix %q must be of yyyy, MM, dd and HH, with hyphens, dots or underscores between them", pattern)
	}
	return layout, nil
}
