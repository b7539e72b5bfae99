package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Shown is one setting as `payhub config show` prints it.
type Shown struct {
	Key    string `json:"key"`
	Value  any    `json:"value"`
	Origin string `json:"origin"`
	Env    string `json:"env"`
}

// Show lists what is in force and where each value came from, secrets masked, in the order of
// Settings.
func (l *Loaded) Show() []Shown {
	list := make([]Shown, 0, len(settings))
	for _, s := range settings {
		shown := masked(l.values[s.Key])
		if s.secret() && l.origin[s.Key] != "default" {
			shown = covered
		}
		list = append(list, Shown{s.Key, shown, l.origin[s.Key], s.Env()})
	}
	return list
}

// Text is the value on one line, as it can be written in payhub.yaml.
func (s Shown) Text() string {
	switch v := s.Value.(type) {
	case string:
		return v
	case int:
		return fmt.Sprint(v)
	}
	text, err := yaml.MarshalWithOptions(s.Value, yaml.Flow(true))
	if err != nil {
		return fmt.Sprint(s.Value)
	}
	return strings.TrimSpace(string(text))
}

// Lines returns Text in lines of at most width bytes, broken after commas. An item that is longer stays whole.
func (s Shown) Lines(width int) []string {
	lines := []string{""}
	for item := range strings.SplitAfterSeq(s.Text(), ", ") {
		last := &lines[len(lines)-1]
		if *last != "" && len(*last)+len(item) > width {
			lines = append(lines, item)
		} else {
			*last += item
		}
	}
	return lines
}

// covered stands for a secret.
const covered = "********"

// secretName matches the names of fields whose values nobody should read.
var secretName = regexp.MustCompile(`(?i)(passw|secret|token|credential|key)`)

// notSecret are fields that only look so: public keys, and names of files and addresses.
var notSecret = regexp.MustCompile(`^(publicKey|signKey|verifyKeys|tokenUrl|collectionKeys)$`)

// builtInKinds are the account systems and exporters whose secrets secretName finds.
var builtInKinds = append([]string{"elasticsearch", "file", "kafka", "kafka-events"}, tenant.BuiltInSystems...)

// masked copies a value with the secrets in it covered: fields with a secret's name and
// passwords in addresses.
func masked(v any) any {
	switch v := v.(type) {
	case string:
		return maskURL(v)
	case time.Duration:
		return v.String()
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			list[i] = masked(item)
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(v))
		kind, _ := v["kind"].(string)
		custom := kind != "" && !slices.Contains(builtInKinds, kind) // any of its settings may be a secret
		for name, item := range v {
			if object[name] = masked(item); secretName.MatchString(name) && !notSecret.MatchString(name) || custom && name != "kind" && name != "id" {
				object[name] = covered
			}
		}
		return object
	}
	return v
}

// password finds the password of an address. It reaches to the last @, because a password may
// hold one that was not escaped.
var password = regexp.MustCompile(`^([a-zA-Z][a-zA-Z0-9+.-]*://[^:/?#]*):.*@`)

// token finds the user of a web address that has no password: there the user is the secret.
var token = regexp.MustCompile(`^(https?://)[^:/?#]*@`)

// maskURL covers the password of an address, or the token in its place.
func maskURL(s string) string {
	return token.ReplaceAllString(password.ReplaceAllString(s, "$1:"+covered+"@"), "${1}"+covered+"@")
}
