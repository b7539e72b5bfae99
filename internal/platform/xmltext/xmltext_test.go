package xmltext_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/xmltext"
)

func document(encoding, text string) string {
	return `<?xml version="1.0" encoding="` + encoding + `"?><a>` + text + `</a>`
}

func TestCommonEncodingsAreConverted(t *testing.T) {
	for _, c := range []struct{ mark, encoding, raw, want string }{
		{"", "UTF-8", "é", "é"},
		{"", "windows-1252", "\x80 \xe9\x96", "€ é–"},
		{"", "Cp1252", "\x80", "€"},
		{"", "ISO-8859-15", "\xa4", "€"},
		{"", "windows-1250", "\xb3", "ł"},
		{"", "windows-1251", "\xc4\xe0", "Да"},
		{"", "windows-1256", "\xc7", "ا"},
		{"", "Shift_JIS", "\x89\x7e", "円"},
		{"", "GB2312", "\xd4\xaa", "元"},
		{"", "US-ASCII", "é", "é"},
		{"", "utf-16", "é", "é"},
		{xmltext.ByteOrderMark, "windows-1252", "é", "é"},
	} {
		got, _, err := xmltext.ToUTF8([]byte(c.mark + document(c.encoding, c.raw)))
		if err != nil || string(got) != document("UTF-8", c.want) {
			t.Errorf("%s: got %q, %v", c.encoding, got, err)
		}
	}
}

func TestWhatCannotBeDecodedIsAnError(t *testing.T) {
	for text, want := range map[string]string{
		document("EBCDIC", "a"):       "the encoding EBCDIC is not supported",
		document("Shift_JIS", "\xff"): "not valid in its encoding Shift_JIS",
	} {
		if _, _, err := xmltext.ToUTF8([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
