package statement

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/internal/platform/filelimit"
	"github.com/payhub/payhub/internal/platform/isoxml"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

var (
	mt940Start   = regexp.MustCompile(`(?s)(^|[\r\n:])\s*:20:.*[\r\n]\s*:25P?:|(^|[\r\n])\s*:60[FM]:[CD]\d{6}`)
	mt940Tag     = regexp.MustCompile(`^:(\d\d[A-Z]?|NS):`)
	mt940Balance = regexp.MustCompile(`^([CD])\d{6}([A-Z]{3})(\d+(?:,\d*|\.\d\d?)?)$`)
	// mt940Entry has the value date, the booking date, the mark, the amount, the transaction type and the references.
	mt940Entry = regexp.MustCompile(`^(\d{6})(\d{4}| {4})?(R?[CD])[A-Z]?(\d+(?:,\d*|\.\d\d?)?) *[NFS]([A-Z0-9 ]{3})(.*)$`)
	// German banks divide a description into subfields, and continue its purpose in the next one even inside a reference.
	mt940Subfield     = regexp.MustCompile(`\?\d\d|[A-Z]{4}\+`)
	mt940Continuation = regexp.MustCompile(`\?(2[1-9]|6[0-3])`)
	// Other banks begin a subfield with another character.
	mt940AnySubfield     = regexp.MustCompile(`[?~^<>]\d\d|[A-Z]{4}\+`)
	mt940AnyContinuation = regexp.MustCompile(`[~^<>](2[1-9]|6[0-3])`)
	// mt942Tag matches the fields that only an interim report has.
	mt942Tag = regexp.MustCompile(`(?m)^:(34F|90[CD]):`)
	// mt940Tagged finds the references that a description declares, in the Dutch and in the German style. Each ends at the next tag.
	mt940Tagged = []*regexp.Regexp{
		regexp.MustCompile(`/(?:EREF|KREF|PREF|IREF)/(.+?)(?:/+(?:` + mt940Words + `)/|/*$)`),
		regexp.MustCompile(`EREF(?:\+|: )(.+?)(?:(?:` + mt940Words + `)[+:]|\?\d\d|$)`),
		regexp.MustCompile(`KREF(?:\+|: )(.+?)(?:(?:` + mt940Words + `)[+:]|\?\d\d|$)`),
	}
)

const mt940Words = "[EKMPI]REF|MARF|CSID|CNTP|REMI|PURP|ULT[BCD]|BENM|ORDP|NAME|ADDR|ISDT|RTRN|TRTP|TRCD|IBAN|BIC|ACCW|EXCH|CHGS|OCMT|" +
	"SVCL|CRED|DEBT|SVWZ|ABW[AE]|COAM|OAMT"

// mt940Kinds are the transaction types that are no payments.
var mt940Kinds = map[string]Kind{
	"CHG": Charge, "COM": Charge, "INT": Interest, "CMS": Sweep, "CMT": Sweep, "CMZ": Sweep, "RTI": Reversal,
}

// mt940Field is a tag with its lines.
type mt940Field struct {
	tag   string
	line  int
	lines []string
	// whole is the lines with their spaces, which a reference may have where a line ends.
	whole []string
}

type mt940Reader struct {
	bankFile
	// entry waits for its description.
	entry *Row
	// hasReference is true once a page has begun with :20:, which some banks leave out.
	hasReference bool
}

func readMT940(content []byte, budget *filelimit.Budget, visit func(Row) error) (Summary, error) {
	content, _ = xmltext.FromUTF16(content)
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "", "{4::", "{4:\n:").Replace(strings.ToValidUTF8(string(content), "?"))
	pages := strings.Count(text, ":60F:") + strings.Count(text, ":60M:")
	if pages == 0 && mt942Tag.MatchString(text) {
		return Summary{Format: MT940}, errors.New("the file is an MT942 interim report, whose entries are not final: send the day's MT940")
	}
	if err := cmp.Or(budget.AddLines(text), budget.AddRecords(strings.Count(text, ":61:")+pages*filelimit.PageRecords)); err != nil {
		return Summary{Format: MT940}, err
	}
	m := &mt940Reader{bankFile: bankFile{summary: Summary{Format: MT940}, visit: visit}}
	var field mt940Field
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSuffix(line, "\n")
		trimmed := strings.Trim(line, " \t\x01\x03\x1a")
		tag := mt940Tag.FindStringSubmatch(trimmed)
		if tag == nil || !m.mayFollow(field, tag[1]) {
			if trimmed != "" && trimmed != "-" && !strings.HasPrefix(trimmed, "-}") {
				field.lines, field.whole = append(field.lines, trimmed), append(field.whole, line)
			}
			continue
		}
		if err := m.readField(field); err != nil {
			return m.summary, fmt.Errorf("line %d: %w", field.line, err)
		}
		_, rest, _ := strings.Cut(line, tag[0])
		field = mt940Field{tag[1], number, []string{trimmed[len(tag[0]):]}, []string{rest}}
	}
	if err := m.readField(field); err != nil {
		return m.summary, fmt.Errorf("line %d: %w", field.line, err)
	}
	if m.accounts != nil {
		return m.summary, errors.New("the file ends before the closing balance (:62F:), so it may be cut off")
	}
	if len(m.summary.pages) == 0 {
		return m.summary, errors.New("the file has no opening balance (:60F:)")
	}
	return m.summary, nil
}

// entryTags are those that can follow an entry or its description.
var entryTags = []string{"61", "86", "NS", "62F", "62M", "60F", "60M"}

// mayFollow reports whether a tag can begin the next field. Otherwise its line continues a text, as when 14:25:07 is wrapped after 14.
func (m *mt940Reader) mayFollow(f mt940Field, tag string) bool {
	switch {
	case f.tag != "61" && f.tag != "86" && f.tag != "NS":
		return true
	case m.accounts != nil:
		return slices.Contains(entryTags, tag)
	}
	// The text is a remark after the closing balance, and the next page begins with :20: if the first one did.
	return f.tag != "86" || !m.hasReference || !strings.HasPrefix(tag, "25")
}

func (m *mt940Reader) readField(f mt940Field) error {
	if f.tag == "NS" { // a bank's own addition, which may come between an entry and its description
		return nil
	}
	if entry := m.entry; entry != nil {
		m.entry = nil
		if f.tag == "86" {
			f.describe(entry)
		}
		if err := m.visit(*entry); err != nil {
			return err
		}
	}
	switch f.tag {
	case "20":
		m.hasReference = true
	case "25", "25P":
		m.name = accountName(f.lines[0])
	case "60F", "60M":
		if m.accounts != nil {
			return errors.New("the statement before this one has no closing balance (:62F:)")
		}
		return m.readBalance(f, openingLabel)
	case "62F", "62M":
		if m.accounts == nil {
			return errors.New("the statement has no opening balance (:60F:)")
		}
		err := m.readBalance(f, closingLabel)
		m.endStatement(true)
		return err
	case "61":
		return m.readEntry(f)
	}
	return nil
}

func (m *mt940Reader) readBalance(f mt940Field, l label) error {
	parts := mt940Balance.FindStringSubmatch(strings.TrimRight(f.lines[0], "-}"))
	if parts == nil {
		return fmt.Errorf("the field :%s: is not a balance such as C260531USD1000,00", f.tag)
	}
	amount, err := isoxml.ParseDecimal(strings.Replace(parts[3], ",", ".", 1), parts[2])
	if err != nil {
		return err
	}
	if parts[1] == "D" {
		amount = amount.Neg()
	}
	m.summary.Skipped++
	m.setBalance(l, f.line, amount, pageEnd{dayIn(parts[0][1:], "060102"), strings.HasSuffix(f.tag, "M")})
	return nil
}

func (m *mt940Reader) readEntry(f mt940Field) error {
	parts := mt940Entry.FindStringSubmatch(f.lines[0])
	if parts == nil {
		return errors.New("the field :61: is not an entry such as 260531D10,50NTRFreference")
	}
	if m.accounts == nil {
		return errors.New("the entry is not between an opening balance (:60F:) and a closing balance (:62F:)")
	}
	amount, err := isoxml.ParseDecimal(strings.Replace(parts[4], ",", ".", 1), string(m.accounts[0].currency))
	if err != nil {
		return err
	}
	mark := parts[3]
	if mark == "D" || mark == "RC" {
		amount = amount.Neg()
	}
	r := Row{Line: f.line, Amount: amount, Directed: true, Account: m.name, Date: bookingDate(parts[1], parts[2]), Kind: mt940Kinds[parts[5]]}
	if strings.HasPrefix(mark, "R") {
		r.Kind = cmp.Or(r.Kind, Reversal)
	}
	own, banks, _ := strings.Cut(parts[6], "//")
	r.addReferences(own, banks)
	r.Receipt = firstReference(banks, own)
	r.addText(strings.Join(f.lines[1:], " "))
	m.entry = &r
	return m.count(r)
}

// bookingDate gives a booking date (MMDD) the year of its value date (YYMMDD), or the adjacent one around New Year.
func bookingDate(value, booked string) string {
	if strings.TrimSpace(booked) == "" {
		return value
	}
	year, _ := strconv.Atoi(value[:2]) // mt940Entry has matched digits
	year += map[string]int{"1201": 1, "0112": 99}[value[2:4]+booked[:2]]
	return fmt.Sprintf("%02d%s", year%100, booked)
}

// describe adds the references and the text of a field :86: to its entry.
func (f mt940Field) describe(entry *Row) {
	if entry.Receipt == "" { // the words of its supplementary details rank below a declared reference
		words := entry.References
		entry.References = nil
		defer entry.addReferences(words...)
	}
	whole := mt940Continuation.ReplaceAllString(strings.Join(f.whole, ""), "")
	for _, style := range mt940Tagged {
		for _, match := range style.FindAllStringSubmatch(whole, maxReferences) {
			entry.addReferences(match[1])
			entry.quoted = slices.DeleteFunc(entry.quoted, func(word string) bool { return word == match[1] })
			entry.Receipt = firstReference(entry.Receipt, match[1])
		}
	}
	// Lines are cut at a fixed width, so a reference may continue on the next one, or end with its own.
	for _, separator := range []string{"", " "} {
		text := mt940Continuation.ReplaceAllString(strings.Join(f.lines, separator), "")
		entry.addText(mt940Subfield.ReplaceAllString(text, " "))
	}
	// A subfield may also begin a new word. Those references come last, because a stored row is found by its first.
	text, joined := entry.Text, strings.Join(f.lines, "")
	for _, fields := range []string{joined, mt940AnyContinuation.ReplaceAllString(joined, "")} {
		entry.addText(mt940AnySubfield.ReplaceAllString(fields, " "))
	}
	entry.Text = text
	entry.suggest(kindOf(MT940, entry.Text, entry.Amount))
}
