//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// step is one line of a history, such as "refund p1 amount=half as=r2".
type step struct {
	verb string
	// subject names what the step creates or acts on. It is empty for a step such as restart.
	subject string
	options map[string]string
}

// history is a list of steps. The first one is "hub defaults" or "hub init".
type history []step

func parseStep(line string) step {
	words := strings.Fields(line)
	s := step{verb: words[0], options: map[string]string{}}
	for _, word := range words[1:] {
		if name, value, isOption := strings.Cut(word, "="); isOption {
			s.options[name] = value
		} else {
			s.subject = word
		}
	}
	return s
}

// parse reads a script. A # starts a comment.
func parse(script string) (h history) {
	for line := range strings.Lines(script) {
		line, _, _ = strings.Cut(line, "#")
		if strings.TrimSpace(line) != "" {
			h = append(h, parseStep(line))
		}
	}
	return h
}

func (s step) String() string {
	words := []string{s.verb, s.subject}
	for _, name := range slices.Sorted(maps.Keys(s.options)) {
		if s.options[name] != "" {
			words = append(words, name+"="+s.options[name])
		}
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func (h history) String() string {
	var text strings.Builder
	for _, s := range h {
		fmt.Fprintln(&text, s)
	}
	return text.String()
}

// cents is an amount in USD.
type cents int64

func (c cents) String() string {
	if c < 0 {
		return "-" + (-c).String()
	}
	return fmt.Sprintf("%d.%02d", c/100, c%100)
}

// parseCents reads a decimal amount. It returns 0 for an empty one.
func parseCents(text string) cents {
	whole, fraction, _ := strings.Cut(text, ".")
	n, err := strconv.ParseInt(whole+(fraction + "00")[:2], 10, 64)
	if err != nil {
		panic(stopped{fmt.Sprintf("%q is not an amount", text)})
	}
	return cents(n)
}

func (c cents) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

func (c *cents) UnmarshalText(text []byte) error {
	*c = parseCents(string(text))
	return nil
}

// object is a JSON object.
type object = map[string]any

func usd(amount cents) object { return object{"amount": amount, "currency": "USD"} }
