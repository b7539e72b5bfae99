package bpmn

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

// encodings names the encoding of a document by the data format that it needs. Both are empty for UTF-8.
type encodings struct{ format2, format3 string }

// newDecoder reads a document in any encoding. It fills in found when it has read the XML declaration.
func newDecoder(document []byte, found *encodings) *xml.Decoder {
	document, wide := xmltext.FromUTF16(document)
	if wide {
		found.format2 = "the encoding UTF-16"
	}
	document, marked := bytes.CutPrefix(document, []byte(xmltext.ByteOrderMark))
	decoder := xml.NewDecoder(bytes.NewReader(document))
	decoder.CharsetReader = func(charset string, rest io.Reader) (io.Reader, error) {
		if *found != (encodings{}) { // converted already
			return rest, nil
		}
		raw, err := io.ReadAll(rest)
		if err != nil {
			return nil, err
		}
		if slices.Contains([]string{"ISO-8859-1", "ISO8859-1", "LATIN1", "US-ASCII", "ASCII"}, strings.ToUpper(charset)) {
			found.format2 = "the encoding " + charset
			return fromLatin1(raw), nil
		}
		found.format3 = "the encoding " + charset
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
