package kit

import (
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// escaped replaces control characters with their JSON escapes, such as \u001b. Workers, clients and files supply much of what
// the commands print, and a terminal would execute their escape codes. Tabs and line breaks stay.
func escaped(text string) string {
	var out strings.Builder
	copied := 0
	for i, r := range text {
		if !unicode.IsControl(r) || r == '\n' || r == '\t' || strings.HasPrefix(text[i:], "\r\n") {
			continue
		}
		fmt.Fprintf(&out, `%s\u%04x`, text[copied:i], r)
		copied = i + utf8.RuneLen(r)
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// escapingWriter passes each write through escaped, unless verbatim reports true.
type escapingWriter struct {
	to       io.Writer
	verbatim func() bool
}

func (w escapingWriter) Write(p []byte) (int, error) {
	if w.verbatim != nil && w.verbatim() {
		return w.to.Write(p)
	}
	if _, err := io.WriteString(w.to, escaped(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
