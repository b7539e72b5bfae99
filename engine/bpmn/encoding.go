package bpmn

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

// newDecoder reads a document in any encoding.
func newDecoder(document []byte) *xml.Decoder {
	document, converted := xmltext.FromUTF16(document)
	document, marked := bytes.CutPrefix(document, []byte(xmltext.ByteOrderMark))
	decoder := xml.NewDecoder(bytes.NewReader(document))
	decoder.CharsetReader = func(charset string, rest io.Reader) (io.Reader, error) {
		if converted {
			return rest, nil
		}
		converted = true
		raw, err := io.ReadAll(rest)
		if err != nil {
			return nil, err
		}
		if slices.Contains([]string{"ISO-8859-1", "ISO8859-1", "LATIN1", "US-ASCII", "ASCII"}, strings.ToUpper(charset)) {
			return fromLatin1(raw), nil
		}
		if !marked {
			raw, err = xmltext.Decode(charset, raw)
		}
		return bytes.NewReader(raw), err
	}
	return decoder
}

// fromLatin1 maps each byte to the same code point. Deployed models depend on it, where xmltext would read Windows-1252.
func fromLatin1(raw []byte) io.Reader {
	var text strings.Builder
	for _, c := range raw {
		text.WriteRune(rune(c))
	}
	return strings.NewReader(text.String())
}
