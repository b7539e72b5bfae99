package mask

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"strconv"
	"strings"
)

// personal and longNumber are what is hidden in texts that people read: tokens, e-mail addresses, and every longer number, which
// may be an account's. That is wider than the patterns of records, because nobody has to compute with such texts.
var (
	personal   = regexp.MustCompile(`(?i:bearer +)[A-Za-z0-9._~+/=-]{8,}|eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9._-]+|[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+`)
	longNumber = regexp.MustCompile(`\d(?:[ ]?\d){6,}`)
)

// generatedID matches UUIDs, ULIDs, trace ids, hashes and candidates for engine keys. Their runs of digits are not personal data.
var generatedID = regexp.MustCompile(`\b([0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}|[0-7][0-9A-HJKMNP-TV-Z]{25}|[0-9a-f]{32}|[0-9a-f]{64}|\d{16,19})\b`)

// hidden stands in texts for what is hidden.
const hidden = "****"

// Text hides personal data in a log line or an error: of e-mail addresses and of runs of seven or more digits the last
// three characters stay, so that a person can tell two apart; of tokens nothing, nor of what is called a hidden field, as in
// token=abc. Generated ids such as UUIDs stay whole.
func Text(text string) string { return standard.line(text) }

// line is Text with the fields of a masker.
func (m *Masker) line(text string) string {
	text = m.lineNamed(text)
	if !suspicious([]byte(text)) { // as most are: the expression would take longer than all else that a refused payment costs
		return text
	}
	text = personal.ReplaceAllStringFunc(text, func(s string) string {
		if strings.HasPrefix(s, "eyJ") || len(s) > 7 && strings.EqualFold(s[:7], "bearer ") {
			return hidden
		}
		return keepEnd(s)
	})
	var out strings.Builder
	at := 0
	for _, span := range generatedID.FindAllStringIndex(text, -1) {
		id := text[span[0]:span[1]]
		if strings.Trim(id, "0123456789") != "" || len(id) <= 19 && isKey([]byte(id)) {
			out.WriteString(longNumber.ReplaceAllStringFunc(text[at:span[0]], keepEnd) + id)
			at = span[1]
		}
	}
	return out.String() + longNumber.ReplaceAllStringFunc(text[at:], keepEnd)
}

func keepEnd(s string) string { return hidden + s[len(s)-3:] }

// standard is the masker of logs that no configuration reaches.
var standard, _ = New(Options{}) // the package's own names are right

// Handler wraps a log handler so that personal data does not reach it: Text goes over texts, errors and objects, and of
// attributes with the name of a hidden field nothing stays. Attributes that are numbers or times, and those named by
// keep, pass as they are. A nil masker is one without settings.
func Handler(inner slog.Handler, m *Masker, keep ...string) slog.Handler {
	if m == nil {
		m = standard
	}
	kept := map[string]bool{}
	for _, k := range keep {
		kept[k] = true
	}
	return Rewrite(inner, m.line, func(a slog.Attr) (slog.Attr, bool) {
		switch {
		case kept[a.Key]:
			return a, true
		case a.Value.Kind() == slog.KindString && networkAddress(a.Value.String()):
			return a, true
		case m.hidesAttribute(a):
			return slog.String(a.Key, hidden), true
		}
		return a, false
	})
}

// hidesAttribute reports whether nothing of an attribute is logged. The message and the code of a job's outcome may quote its variables.
func (m *Masker) hidesAttribute(a slog.Attr) bool {
	t := m.of([]byte(a.Key))
	if a.Key == "message" || a.Key == "code" {
		text := a.Value.String()
		return text != "" && !t.admits([]byte(text))
	}
	return t == hide
}

// hostName is the name of a machine: a number alone is none.
var hostName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9-]*(\.[A-Za-z0-9-]+)*$`)

// networkAddress tells whether a text is host:port, such as what a listener says of itself under the name address. Nobody
// lives there.
func networkAddress(text string) bool {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return false
	}
	_, err = strconv.ParseUint(port, 10, 16)
	return err == nil && (net.ParseIP(host) != nil || hostName.MatchString(host))
}

// Rewrite wraps a log handler so that every text goes through a function first. attr may say what an attribute is
// instead; nil says so of none.
func Rewrite(inner slog.Handler, text func(string) string, attr func(slog.Attr) (slog.Attr, bool)) slog.Handler {
	if attr == nil {
		attr = func(a slog.Attr) (slog.Attr, bool) { return a, false }
	}
	return rewriting{inner, text, attr}
}

type rewriting struct {
	slog.Handler
	text func(string) string
	own  func(slog.Attr) (slog.Attr, bool)
}

func (h rewriting) Handle(ctx context.Context, r slog.Record) error {
	out := slog.NewRecord(r.Time, r.Level, h.text(r.Message), r.PC)
	r.Attrs(func(a slog.Attr) bool {
		out.AddAttrs(h.attr(a))
		return true
	})
	return h.Handler.Handle(ctx, out)
}

func (h rewriting) WithAttrs(attrs []slog.Attr) slog.Handler {
	clean := make([]slog.Attr, len(attrs))
	for i, a := range attrs {
		clean[i] = h.attr(a)
	}
	h.Handler = h.Handler.WithAttrs(clean)
	return h
}

func (h rewriting) WithGroup(name string) slog.Handler {
	h.Handler = h.Handler.WithGroup(name)
	return h
}

func (h rewriting) attr(a slog.Attr) slog.Attr {
	if own, ok := h.own(a); ok {
		return own
	}
	a.Value = a.Value.Resolve()
	switch a.Value.Kind() {
	case slog.KindString:
		return slog.String(a.Key, h.text(a.Value.String()))
	case slog.KindAny:
		return slog.String(a.Key, h.text(fmt.Sprint(a.Value.Any())))
	case slog.KindGroup:
		group := make([]slog.Attr, 0, len(a.Value.Group()))
		for _, member := range a.Value.Group() {
			group = append(group, h.attr(member))
		}
		return slog.Attr{Key: a.Key, Value: slog.GroupValue(group...)}
	}
	return a
}
