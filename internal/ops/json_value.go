package ops

import (
	"encoding/json"
	"encoding/json/jsontext"
	"strconv"
	"strings"
)

// A variable is stored as its client spelled it, and JSON has many spellings for one value. Searches therefore normalize both sides.

// unescapedJSON removes the escapes that JSON does not require. It returns any other text unchanged.
func unescapedJSON(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	value := jsontext.Value(text)
	if value.Format(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)) != nil {
		return text
	}
	return string(value)
}

// canonicalJSON returns the same text for all spellings of a value, and any text that is not JSON unchanged. Unlike RFC 8785 it
// does not round numbers to a float.
func canonicalJSON(text string) string {
	if strings.HasPrefix(text, `"`) && strings.HasSuffix(text, `"`) {
		return unescapedJSON(text)
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	var value any
	if !json.Valid([]byte(text)) || decoder.Decode(&value) != nil {
		return text
	}
	sorted, _ := json.Marshal(canonicalNumbers(value)) // a decoded value can be encoded
	return unescapedJSON(string(sorted))
}

func canonicalNumbers(value any) any {
	switch v := value.(type) {
	case json.Number:
		return json.Number(canonicalNumber(string(v)))
	case []any:
		for i := range v {
			v[i] = canonicalNumbers(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = canonicalNumbers(v[name])
		}
	}
	return value
}

// canonicalNumber writes a JSON number as its significant digits and an exponent: 10.50 is 105e-1.
func canonicalNumber(number string) string {
	mantissa, power, scientific := strings.Cut(strings.ToLower(number), "e")
	exponent, err := strconv.ParseInt(power, 10, 32)
	if scientific && err != nil {
		return number
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := strings.TrimLeft(whole+fraction, "-0")
	significant := strings.TrimRight(digits, "0")
	if significant == "" {
		return "0"
	}
	exponent += int64(len(digits) - len(significant) - len(fraction))
	if number[0] == '-' {
		significant = "-" + significant
	}
	return significant + "e" + strconv.FormatInt(exponent, 10)
}
