// Package xmltext converts XML documents to UTF-8. It knows UTF-16 and the encodings of the WHATWG Encoding Standard, by the same names.
package xmltext

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
)

// ByteOrderMark may start a document in UTF-8.
const ByteOrderMark = "\ufeff"

var declaration = regexp.MustCompile(`^\s*<\?xml[^>]*encoding\s*=\s*["']([^"']{1,40})`)

// ToUTF8 converts a document by its byte order mark, or else by its declaration. The result declares no other encoding than
// UTF-8. declared is the name in the declaration, if that decided.
func ToUTF8(document []byte) (text []byte, declared string, err error) {
	text, marked := FromUTF16(document)
	if !marked {
		text, marked = bytes.CutPrefix(document, []byte(ByteOrderMark))
	}
	at := declaration.FindSubmatchIndex(text)
	if at == nil {
		return text, "", nil
	}
	name := string(text[at[2]:at[3]])
	if !strings.EqualFold(name, "UTF-8") {
		text = slices.Concat(text[:at[2]], []byte("UTF-8"), text[at[3]:])
	}
	if marked {
		return text, "", nil
	}
	text, err = Decode(name, text)
	return text, name, err
}

// FromUTF16 converts a document that its first character shows to be UTF-16. It returns any other document unchanged.
func FromUTF16(document []byte) (text []byte, converted bool) {
	var order binary.ByteOrder
	switch string(document[:min(2, len(document))]) {
	case "\xff\xfe", "<\x00":
		order = binary.LittleEndian
	case "\xfe\xff", "\x00<":
		order = binary.BigEndian
	default:
		return document, false
	}
	units := make([]uint16, len(document)/2)
	for i := range units {
		units[i] = order.Uint16(document[2*i:])
	}
	return []byte(strings.TrimPrefix(string(utf16.Decode(units)), ByteOrderMark)), true
}

// Decode converts text, which is not UTF-16, from the encoding that its declaration names.
func Decode(name string, text []byte) ([]byte, error) {
	if upper := strings.ToUpper(name); strings.HasSuffix(upper, "ASCII") && utf8.Valid(text) {
		return text, nil
	}
	encoding, err := htmlindex.Get(name)
	if err != nil {
		return nil, fmt.Errorf("the encoding %s is not supported; save the model as UTF-8", name)
	}
	canonical, _ := htmlindex.Name(encoding)  // it has just been found there
	if strings.HasPrefix(canonical, "utf-") { // tools often keep "UTF-16" in a document that they save as UTF-8
		return text, nil
	}
	decoded, err := encoding.NewDecoder().Bytes(text)
	// Windows-1252 is exempt because it also stands for ISO-8859-1, in which every byte is valid.
	if err != nil || canonical != "windows-1252" && bytes.ContainsRune(decoded, utf8.RuneError) {
		return nil, fmt.Errorf("the document has bytes that are not valid in its encoding %s; save the model as UTF-8", name)
	}
	return decoded, nil
}
