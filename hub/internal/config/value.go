package config

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// convert gives the value its setting's type. Text from a variable or a flag is read as what the
// setting is; lists and objects there are YAML text, or for a list of texts a,b.
func (v value) convert() (any, error) {
	if s, ok := v.raw.(string); ok && v.setting.kind >= texts {
		parsed, err := parseList(s, v.setting.kind != objects)
		if err != nil {
			return nil, v.wrong("is not YAML text: %s", firstLine(err.Error()))
		}
		v.raw = parsed
	}
	switch v.setting.kind {
	case number:
		return v.toNumber()
	case boolean:
		return v.toBoolean()
	case duration:
		return v.toDuration()
	case texts:
		return v.toTexts()
	case objects:
		return v.toObjects()
	case named:
		return v.toNamed()
	default:
		return v.toText()
	}
}

// yamlText matches a value that is meant as YAML and not as a,b; ipv6First one that only looks so, such as [::1]:80.
var (
	yamlText  = regexp.MustCompile(`^([\[{"']|- |null$|~$)|: |\n`)
	ipv6First = regexp.MustCompile(`^\[[0-9A-Fa-f:.]+\]:\d`)
)

// parseList reads a list that is written as text.
func parseList(text string, commas bool) (any, error) {
	if text = strings.TrimSpace(text); commas && (!yamlText.MatchString(text) || ipv6First.MatchString(text)) {
		return splitCommas(text), nil
	}
	tree, err := ParseYAML([]byte(text))
	if err != nil || len(tree.Docs) == 0 || tree.Docs[0].Body == nil {
		return nil, err
	}
	return valueOf(tree.Docs[0].Body)
}

// wholeNumber parses a decimal number, also with leading zeros, or one in another notation of YAML such as 0x10 or 1_000.
func wholeNumber(text string) (int, error) {
	if n, err := strconv.Atoi(text); err == nil {
		return n, nil
	}
	n, err := strconv.ParseInt(text, 0, 32)
	return int(n), err
}

func (v value) toText() (any, error) {
	switch raw := v.raw.(type) {
	case string:
		return raw, nil
	case nil:
		return "", nil
	case map[string]any, []any:
		return nil, v.wrong("must be text, not %s", describe(raw))
	default:
		return fmt.Sprint(raw), nil
	}
}

func (v value) toNumber() (any, error) {
	switch raw := v.raw.(type) {
	case int:
		return raw, nil
	case int64:
		return int(raw), nil
	case uint64:
		if raw <= math.MaxInt32 {
			return int(raw), nil
		}
	case string:
		if n, err := wholeNumber(raw); err == nil {
			return n, nil
		}
	}
	return nil, v.wrong("must be a whole number, not %s", describe(v.raw))
}

func (v value) toBoolean() (any, error) {
	isOn, err := strconv.ParseBool(fmt.Sprint(v.raw))
	if err != nil {
		return nil, v.wrong("must be true or false, not %s", describe(v.raw))
	}
	return isOn, nil
}

func (v value) toDuration() (any, error) {
	if s, ok := v.raw.(string); ok {
		if d, err := time.ParseDuration(s); err == nil {
			return d, nil
		}
	}
	return nil, v.wrong("must be a duration such as 500ms, 1s or 5m, not %s", describe(v.raw))
}

func (v value) toTexts() (any, error) {
	switch raw := v.raw.(type) {
	case []string:
		return raw, nil
	case nil:
		return []string{}, nil
	case []any:
		list := make([]string, 0, len(raw))
		for _, item := range raw {
			switch item.(type) {
			case map[string]any, []any, nil:
				return nil, v.wrong("must be a list of strings, and one entry is %s", describe(item))
			}
			list = append(list, fmt.Sprint(item))
		}
		return list, nil
	}
	return nil, v.wrong("must be a list such as [a, b], not %s", describe(v.raw))
}

func (v value) toObjects() (any, error) {
	switch raw := v.raw.(type) {
	case nil:
		return []any{}, nil
	case []any:
		for _, item := range raw {
			if _, ok := item.(map[string]any); !ok {
				return nil, v.wrong("must be a list of objects, and one entry is %s", describe(item))
			}
		}
		return raw, nil
	}
	return nil, v.wrong("must be a list such as [{kind: file, dir: audit}], not %s", describe(v.raw))
}

// toNamed takes a text in the list for an object of which only the id is said.
func (v value) toNamed() (any, error) {
	list := []any{}
	switch raw := v.raw.(type) {
	case nil:
	case []string: // a default
		for _, id := range raw {
			list = append(list, map[string]any{"id": id})
		}
	case []any:
		for _, item := range raw {
			if id, ok := item.(string); ok {
				item = map[string]any{"id": id}
			}
			list = append(list, item)
		}
	default:
		return nil, v.wrong("must be a list such as [a, b] or [{id: a, scheme: local}], not %s", describe(v.raw))
	}
	v.raw = list
	return v.toObjects()
}

// wrong says what is the matter with the value, and where it stands.
func (v value) wrong(format string, args ...any) error {
	return fmt.Errorf("%s: %s "+format, append([]any{v.origin, v.setting.Key}, args...)...)
}

// describe names a value in an error.
func describe(raw any) string {
	switch raw := raw.(type) {
	case nil:
		return "nothing"
	case map[string]any:
		return "an object"
	case []any:
		return "a list"
	case string:
		return strconv.Quote(raw)
	default:
		return fmt.Sprint(raw)
	}
}
