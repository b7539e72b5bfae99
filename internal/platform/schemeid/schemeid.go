// Package schemeid spells UUIDs as ULIDs, because Mojaloop's ISO 20022 messages accept only ULIDs and a payment's ID is a UUID.
//
// The spelling is reversible without stored state. A UUID has 122 bits besides its version and variant. Its ULID is the bits 111, three
// bits of version and those 122 bits, so it starts with 7. A ULID that a clock generated starts with 0 until the year 3084, and the two
// kinds never collide.
package schemeid

import (
	"math/big"
	"regexp"
	"strings"
	"time"

	"github.com/google/uuid"
)

const (
	alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	digits   = "0123456789abcdefghijklmnopqrstuv" // of base 32 in math/big
	length   = 26
)

var (
	uuidPattern = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-[1-7][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)
	ulidPattern = regexp.MustCompile(`^[0-9A-HJKMNP-TV-Z]{26}$`)
)

// IsULID reports whether id has the form that Mojaloop accepts as a ULID.
func IsULID(id string) bool { return ulidPattern.MatchString(id) }

// ToULID returns the ULID of a lower-case UUID of version 1 to 7, and any other string unchanged.
func ToULID(id string) string {
	if !uuidPattern.MatchString(id) {
		return id
	}
	raw := uuid.MustParse(id)
	u := bitsOf(new(big.Int).SetBytes(raw[:]))
	version := u[49:52]
	return format(numberOf("111" + version + u[:48] + u[52:64] + u[66:]))
}

// FromULID reverses ToULID. It returns every string that ToULID cannot have produced unchanged.
func FromULID(id string) string {
	if !IsULID(id) || id[0] != '7' {
		return id
	}
	u := bitsOf(parse(id))
	version, rest := u[3:6], u[6:]
	if version == "000" {
		return id
	}
	var raw uuid.UUID
	numberOf(rest[:48] + "0" + version + rest[48:60] + "10" + rest[60:]).FillBytes(raw[:])
	return raw.String()
}

// Time returns when a ULID was generated. It reports false for every other ID, including the spelling of a UUID.
func Time(id string) (time.Time, bool) {
	if !IsULID(id) || id[0] != '0' {
		return time.Time{}, false
	}
	return time.UnixMilli(parse(id[:10]).Int64()).UTC(), true
}

// New returns the ULID of a time and ten bytes of entropy.
func New(at time.Time, entropy [10]byte) string {
	n := big.NewInt(max(at.UnixMilli(), 0))
	return format(n.Lsh(n, 80).Or(n, new(big.Int).SetBytes(entropy[:])))
}

func bitsOf(n *big.Int) string { return pad(n.Text(2), 128) }

func numberOf(bits string) *big.Int {
	n, _ := new(big.Int).SetString(bits, 2)
	return n
}

func format(n *big.Int) string { return translate(pad(n.Text(32), length), digits, alphabet) }

func parse(id string) *big.Int {
	n, _ := new(big.Int).SetString(translate(id, alphabet, digits), 32)
	return n
}

func pad(number string, width int) string { return strings.Repeat("0", width-len(number)) + number }

func translate(text, from, to string) string {
	return strings.Map(func(r rune) rune { return rune(to[strings.IndexRune(from, r)]) }, text)
}
