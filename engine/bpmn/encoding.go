package bpmn

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf16"
)

// fromUTF16 converts a UTF-16 document, recognised by its first character, to UTF-8 and names the encoding. It returns any
// other document unchanged.
func fromUTF16(document []byte) (converted []byte, encoding string) {
	var order binary.ByteOrder
	switch string(document[:min(2, len(document))]) {
	case "\xff\xfe", "<\x00":
		order = binary.LittleEndian
	case "\xfe\xff", "\x00<":
		order = binary.BigEndian
	default:
		return document, ""
	}
	units := make([]uint16, len(document)/2)
	for i := range units {
		units[i] = order.Uint16(document[2*i:])
	}
	return []byte(string(utf16.Decode(units))), "the encoding UTF-16"
}

// fromLatin1 converts ISO-8859-1, or its subset ASCII, to UTF-8.
func fromLatin1(charset string, in io.Reader) (io.Reader, error) {
	if !slices.Contains([]string{"ISO-8859-1", "ISO8859-1", "LATIN1", "US-ASCII", "ASCII"}, strings.ToUpper(charset)) {
		return nil, fmt.Errorf("encoding %s is not supported; save the model as UTF-8", charset)
	}
	raw, err := io.ReadAll(in)
	var text strings.Builder
	for _, c := range raw {
		text.WriteRune(rune(c))
	}
	return strings.NewReader(text.String()), err
}
