package mask

import (
	"bytes"
	"math/big"
)

// find gives the next piece of a text that looks like a pattern, from a place on; end 0: there is none.
func (m *Masker) find(text []byte, from int) (start, end int) {
	if !suspicious(text[from:]) {
		return 0, 0
	}
	for i := from; i < len(text); i++ {
		c := text[i]
		if !isWord(c) && c != '+' || i > 0 && joins(text[i-1]) && !escaped(text[:i]) {
			continue
		}
		if isDigit(c) || c == '+' {
			if end := m.number(text[i:]); end > 0 {
				return i, i + end
			}
		}
		if end := m.word(text[i:]); end > 0 {
			return i, i + end
		}
		if start, end := m.named(text[i:]); end > 0 && !bytes.HasPrefix(text[i+start:], []byte(pseudonymPrefix)) {
			return i + start, i + end
		}
	}
	return 0, 0
}

// suspicious tells whether any of the patterns can be in a text; most texts are none of them, and this is quick. All
// numbers, those in IBANs too, have seven digits in a row, blanks and hyphens aside.
func suspicious(text []byte) bool {
	digits := 0
	for i, c := range text {
		switch {
		case c-'0' < 10:
			if digits++; digits == 7 {
				return true
			}
		case c == ' ' || c == '-':
		case c == '@' || c == 'J' && i >= 2 && text[i-1] == 'y' || (c == 'r' || c == 'R') && i >= 5 && (text[i-5]|0x20) == 'b':
			return true
		case i > 0 && (c == '=' && isWord(text[i-1]) || c == ':' && text[i-1] == '"'): // a value and its name
			return true
		default:
			digits = 0
		}
	}
	return false
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }
func isWord(c byte) bool {
	return isDigit(c) || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}

// joins tells whether a character before or behind belongs to the same word: ids such as 4711-12345678901 are none of
// the patterns.
func joins(c byte) bool {
	return isWord(c) || c == '-' || c == '_' || c == '.' || c == '@' || c == '%' || c == '+'
}

// escaped tells whether a text ends with an escape of JSON, such as \n or \u003c: JSON is quoted in errors.
func escaped(text []byte) bool {
	n := len(text)
	return n >= 2 && text[n-2] == '\\' || n >= 6 && text[n-6] == '\\' && text[n-5] == 'u'
}

// number takes a card's or a phone's number at the beginning of a text: digits, with single blanks or hyphens between.
func (m *Masker) number(text []byte) (end int) {
	var space [24]byte
	digits, i := space[:0], 0
	plus := text[0] == '+'
	if plus {
		i++
	}
	for ; i < len(text) && len(digits) < cap(digits); i++ {
		switch c := text[i]; {
		case isDigit(c):
			digits, end = append(digits, c), i+1
			continue
		case (c == ' ' || c == '-') && i > 0 && isDigit(text[i-1]):
			continue
		}
		break
	}
	if end < len(text) && joins(text[end]) && text[end] != '.' || end+1 < len(text) && text[end] == '.' && isDigit(text[end+1]) {
		return 0
	}
	switch n := len(digits); {
	case m.patterns["pan"] && !plus && n >= 13 && n <= 19 && luhn(digits) && !isKey(digits):
		return end
	case m.patterns["msisdn"] && n <= 15 && (plus && n >= 8 || n >= 10 && !isTime(digits)):
		return end
	}
	return 0
}

// hasNumber reports whether any run of digits in a word looks like a phone or card number, as in INV-27710100001. The digits of a
// generated id do not count.
func (m *Masker) hasNumber(word []byte) bool {
	const shortestID, uuidBeforeLastGroup = 26, 24
	for start, end := 0, 0; start < len(word); start = end + 1 {
		end = start + run(word[start:], "")
		endsUUID := start >= uuidBeforeLastGroup && word[start-1] == '-' && word[start-6] == '-' && word[start-11] == '-' && word[start-16] == '-'
		if endsUUID || end-start >= shortestID {
			continue
		}
		for digits := range bytes.FieldsFuncSeq(word[start:end], func(c rune) bool { return c < '0' || c > '9' }) {
			if m.number(digits) > 0 {
				return true
			}
		}
	}
	return false
}

// luhn checks the last digit of a card's number.
func luhn(digits []byte) bool {
	sum := 0
	for i := range digits {
		d := int(digits[len(digits)-1-i] - '0')
		if i%2 == 1 {
			if d *= 2; d > 9 {
				d -= 9
			}
		}
		sum += d
	}
	return sum%10 == 0
}

// isKey tells whether a number is a key of the engine: a partition in the upper bits and a count, which never gets near
// the space that it has (51 bits).
func isKey(digits []byte) bool {
	n := uint64(0)
	for _, d := range digits {
		n = 10*n + uint64(d-'0')
	}
	return len(digits) >= 16 && n>>51 < 1<<13 && n&(1<<51-1) < 1<<36
}

// isTime tells whether a number is a time in ms since the epoch, from 2001 to 2065.
func isTime(digits []byte) bool {
	return len(digits) == 13 && (digits[0] == '1' || digits[0] == '2')
}

// word takes an e-mail address, an IBAN or a token at the beginning of a text.
func (m *Masker) word(text []byte) (end int) {
	if m.patterns["token"] {
		if len(text) > 12 && bytes.EqualFold(text[:7], []byte("bearer ")) {
			if token := run(text[7:], "-._~+/="); token >= 8 {
				return 7 + token
			}
		}
		if bytes.HasPrefix(text, []byte("eyJ")) {
			if end := run(text, "-._="); bytes.Count(text[:end], []byte(".")) >= 2 {
				return end
			}
		}
	}
	if m.patterns["iban"] && len(text) >= 15 && text[0]-'A' < 26 && text[1]-'A' < 26 && isDigit(text[2]) && isDigit(text[3]) {
		if end := iban(text); end > 0 {
			return end
		}
	}
	if m.patterns["email"] {
		if at := run(text, "._%+-"); at > 0 && at < len(text) && text[at] == '@' {
			if host := run(text[at+1:], ".-"); host > 1 {
				return at + 1 + host
			}
		}
	}
	return 0
}

// run is how many letters, digits and characters of more a text begins with.
func run(text []byte, more string) int {
	for i, c := range text {
		if !isWord(c) && bytes.IndexByte([]byte(more), c) < 0 {
			return i
		}
	}
	return len(text)
}

// iban takes an IBAN, written in one or in groups of four; its check digits must be right.
func iban(text []byte) (end int) {
	var plain []byte
	for i, c := range text {
		upper := c >= 'A' && c <= 'Z'
		switch {
		case isDigit(c) || upper:
			plain = append(plain, c)
		case c == ' ' && len(plain)%4 == 0 && len(plain) > 0 && text[i-1] != ' ':
			continue
		default:
			return end
		}
		whole := i+1 == len(text) || !isWord(text[i+1])
		if len(plain) > 34 {
			return end
		}
		if whole && len(plain) >= 15 && ibanChecks(plain) {
			end = i + 1
		}
	}
	return end
}

// ibanChecks computes ISO 7064's check: the first four characters go to the end, letters are numbers from 10.
func ibanChecks(plain []byte) bool {
	var number []byte
	for i := range plain {
		c := plain[(i+4)%len(plain)]
		if isDigit(c) {
			number = append(number, c)
			continue
		}
		number = append(number, '0'+(c-'A'+10)/10, '0'+(c-'A'+10)%10)
	}
	n, _ := new(big.Int).SetString(string(number), 10)
	return new(big.Int).Mod(n, big.NewInt(97)).Int64() == 1
}

// appendText appends a text with pseudonyms in place of what looks like a pattern; changed tells whether there was any.
func (m *Masker) appendText(dst, text []byte) (out []byte, changed bool) {
	at := 0
	for {
		start, end := m.find(text, at)
		if end == 0 {
			return append(dst, text[at:]...), at > 0
		}
		dst = m.appendPseudonym(append(dst, text[at:start]...), text[start:end])
		at = end
	}
}
