package ops

import (
	_ "embed" // for the dictionary
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/payhub/payhub/internal/payment"
)

// PostgreSQL compresses no row below 2 KB, and keeps each earlier version of a row until a vacuum. The store therefore packs the facts
// and the history of a payment itself. Packed text is a zstd frame in base64, so that it shares a column with the plain text of other rows.

// The dictionaries have the text that most payments have in common. They are stored formats: never change one, but add another id.
var (
	//go:embed packed.dict
	dictionary []byte
	// compactDictionary also has the entropy tables, which a short frame would otherwise carry. [zstd.BuildDict] made it from the rows of
	// a transfer, a payout, a batch and a refund, with their values removed.
	//
	//go:embed compact.dict
	compactDictionary []byte
)

const dictionaryID = 1

// isCompact reports whether a payment, which may be nil, is stored in the forms of data format 9. Such a payment starts only after that
// format was raised, so no earlier release reads its rows.
func isCompact(p *payment.Payment) bool { return p != nil && p.Terms.Rules > payment.FifthRules }

var (
	packer        = sync.OnceValue(func() *zstd.Encoder { return newEncoder(zstd.WithEncoderDictRaw(dictionaryID, dictionary)) })
	compactPacker = sync.OnceValue(func() *zstd.Encoder { return newEncoder(zstd.WithEncoderDict(compactDictionary)) })
	unpacker      = sync.OnceValue(newDecoder)
)

func newEncoder(options ...zstd.EOption) *zstd.Encoder {
	options = append(options, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<19))
	e, _ := zstd.NewWriter(nil, options...) // It fails only for invalid options.
	return e
}

func newDecoder() *zstd.Decoder {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderDictRaw(dictionaryID, dictionary), zstd.WithDecoderDicts(compactDictionary)) // likewise
	return d
}

// packerOf returns the encoder of a payment's facts and history.
func packerOf(p *payment.Payment) *zstd.Encoder {
	if isCompact(p) {
		return compactPacker()
	}
	return packer()
}

// PreparePacking creates the process's codecs now. Only tests call it: a codec that is first used in a synctest bubble belongs to that.
func PreparePacking() {
	pack(packer(), []byte{0})
	pack(compactPacker(), []byte{0})
	unpacker()
}

func pack(packer *zstd.Encoder, text []byte) string {
	return base64.RawStdEncoding.EncodeToString(packer.EncodeAll(text, nil))
}

func unpack(packed string) (text []byte, err error) {
	frame, err := base64.RawStdEncoding.DecodeString(packed)
	if err == nil {
		text, err = unpacker().DecodeAll(frame, nil)
	}
	if err != nil {
		return nil, fmt.Errorf("operations store: a packed row is corrupt: %w", err)
	}
	return text, nil
}

const packedFactsPrefix = legFactsPrefix + `"`

// packFacts returns the stored form of a payment's legFacts. Earlier releases have written the ids of the customers after the frame.
func packFacts(p *payment.Payment, text []byte) string {
	return packedFactsPrefix + pack(packerOf(p), text) + `"}`
}

// customerIDs returns what [CallerFilter.Customers] can match.
func customerIDs(p *payment.Payment) []string {
	ids := []string{p.Terms.Payer.ID, p.Terms.Payee.ID}
	for _, l := range p.Terms.Legs {
		ids = append(ids, l.Account, l.Party.ID)
	}
	for _, l := range slices.Concat(p.Legs, p.Dropped) {
		ids = append(ids, l.Account, l.PartyAccount(), l.Party.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// readPackedFacts puts a payment in doubt if its facts are corrupt.
func readPackedFacts(stored string) facts {
	packed, _, _ := strings.Cut(strings.TrimPrefix(stored, packedFactsPrefix), `"`)
	text, err := unpack(packed)
	if err != nil {
		return factsOf(&payment.Payment{Unreadable: err.Error()}, labels{})
	}
	return readFacts(text)
}

// packedLines begins a line of a history that stands for several.
const packedLines = "\x01"

// packHistory returns the stored form of lines that extend a history. It packs only a history's beginning, because the limits of a long
// one are in stored bytes.
func packHistory(packer *zstd.Encoder, lines string, stored historySize) string {
	const shortest, longest, beginning = 100, 16 << 10, 2 << 10
	if len(lines) < shortest || len(lines) > longest || stored.parts+stored.tail > beginning {
		return lines
	}
	return packedLines + pack(packer, []byte(lines)) + "\n"
}

// historyText is the destination for wholeHistory in a query.
type historyText string

// Scan implements sql.Scanner, and unpacks the history.
func (h *historyText) Scan(column any) error {
	stored, ok := column.(string)
	if !ok {
		return fmt.Errorf("operations store: a history has the type %T", column)
	}
	if !strings.Contains(stored, packedLines) {
		*h = historyText(stored)
		return nil
	}
	var text strings.Builder
	for line := range strings.Lines(stored) {
		packed, ok := strings.CutPrefix(line, packedLines)
		if !ok {
			text.WriteString(line)
			continue
		}
		lines, err := unpack(packed)
		if err != nil {
			return err
		}
		text.Write(lines)
	}
	*h = historyText(text.String())
	return nil
}
