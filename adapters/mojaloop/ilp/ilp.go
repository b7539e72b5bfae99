// Package ilp seals the terms of a Mojaloop transfer: the packet that describes it, the condition that stands for a promise, and the
// fulfilment that proves the promise was kept. It writes what Mojaloop's reference library writes, of both ILP versions: 1 for FSPIOP,
// 4 for ISO 20022. Only the payee makes and repeats fulfilments, so only it needs the secret; everybody can check one.
//
// Where the reference library lies this one refuses: amounts beyond uint64, which it wraps, and parts of a minor unit, which it cuts.
//
// This package is not part of the supported API, and may change in any release.
package ilp

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// Version is a version of the Interledger protocol.
type Version int

// The versions.
const (
	V1 Version = 1
	V4 Version = 4
)

// Sealed are the terms of a transfer as the payee answers them in PUT /quotes, and the fulfilment that it keeps for PUT /transfers.
type Sealed struct {
	Packet     string // base64url without padding
	Condition  string // base64url, 43 characters
	Fulfilment string // base64url, 43 characters: a secret until the transfer is committed
}

// Build seals a transaction with the payee's secret. The same input gives the same result, so that a quote asked for again is
// answered with the same condition. Errors: an amount that no packet holds, an unknown currency, a
// transaction too large for a packet, with V4 no expiration.
func Build(version Version, secret []byte, tx Transaction) (Sealed, error) {
	amount, err := tx.minorUnits()
	if err != nil {
		return Sealed{}, err
	}
	data := base64.RawURLEncoding.EncodeToString(tx.document)
	var sealed Sealed
	switch version {
	case V1:
		packet := encodeV1(amount, tx.address, data)
		sealed = seal(packet, hmacOf(secret, packet))
	case V4:
		if tx.expiration.IsZero() {
			return Sealed{}, fmt.Errorf("ILP: a transaction without expiration has no packet of version 4")
		}
		fulfilment := hmacOf(secret, base64.StdEncoding.EncodeToString(tx.document))
		sealed = seal(encodeV4(amount, tx.expiration, sha256.Sum256(fulfilment), data), fulfilment)
	default:
		return Sealed{}, fmt.Errorf("ILP: there is no version %d", version)
	}
	if !fspiop.IsPacket(sealed.Packet) {
		return Sealed{}, fmt.Errorf("ILP: the transaction is too large: its packet has %d characters, 32768 are allowed", len(sealed.Packet))
	}
	return sealed, nil
}

// Fulfil makes fulfilment and condition of a packet again: what the payee does when a transfer arrives. Whether the condition is that
// of the transfer is for the caller to compare. The error says what is wrong with the packet.
func Fulfil(secret []byte, packet string) (Sealed, error) {
	parsed, err := Parse(packet)
	if err != nil {
		return Sealed{}, err
	}
	if parsed.Version == V1 {
		return seal(packet, hmacOf(secret, packet)), nil
	}
	return seal(packet, hmacOf(secret, base64.StdEncoding.EncodeToString(parsed.Document))), nil
}

// VerifyFulfilment tells whether a fulfilment is that of a condition; the error says why not. A payer that gets a wrong one knows
// nothing about the transfer: it has neither succeeded nor failed.
func VerifyFulfilment(condition, fulfilment string) error {
	want, err := decode32("condition", condition)
	if err != nil {
		return err
	}
	preimage, err := decode32("fulfilment", fulfilment)
	if err != nil {
		return err
	}
	got := sha256.Sum256(preimage)
	if subtle.ConstantTimeCompare(got[:], want) != 1 {
		return fmt.Errorf("ILP: the fulfilment is not that of the condition")
	}
	return nil
}

// Condition is the condition of a fulfilment. The error says what is wrong with it.
func Condition(fulfilment string) (string, error) {
	preimage, err := decode32("fulfilment", fulfilment)
	if err != nil {
		return "", err
	}
	hash := sha256.Sum256(preimage)
	return base64.RawURLEncoding.EncodeToString(hash[:]), nil
}

// MinorUnits turns an amount into whole minor units of its currency: 12.34 USD is 1234. Errors: no amount, unknown currency, parts of
// a minor unit, more than a packet holds (18446744073709551615).
func MinorUnits(currency, amount string) (uint64, error) {
	if !fspiop.IsAmount(amount) {
		return 0, fmt.Errorf("ILP: %q is not an amount", fspiop.Shorten(amount, 40))
	}
	places, known := fspiop.CurrencyExponent(currency)
	if !known {
		return 0, fmt.Errorf("ILP: the decimal places of the currency %q are unknown", fspiop.Shorten(currency, 8))
	}
	whole, fraction, _ := strings.Cut(amount, ".")
	if len(fraction) > places {
		return 0, fmt.Errorf("ILP: %s %s has parts of a minor unit (%d decimal places)", amount, currency, places)
	}
	units, err := strconv.ParseUint(whole+fraction+strings.Repeat("0", places-len(fraction)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("ILP: %s %s is more than a packet holds", amount, currency)
	}
	return units, nil
}

// hmacOf is the fulfilment of a text. The reference library takes the secret's base64 text as the key; only the payee has to repeat it.
func hmacOf(secret []byte, text string) []byte {
	mac := hmac.New(sha256.New, []byte(base64.StdEncoding.EncodeToString(secret)))
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func seal(packet string, fulfilment []byte) Sealed {
	condition := sha256.Sum256(fulfilment)
	return Sealed{
		Packet:     packet,
		Condition:  base64.RawURLEncoding.EncodeToString(condition[:]),
		Fulfilment: base64.RawURLEncoding.EncodeToString(fulfilment),
	}
}

func decode32(what, text string) ([]byte, error) {
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(raw) != sha256.Size {
		return nil, fmt.Errorf("ILP: the %s is not 32 bytes in base64url without padding", what)
	}
	return raw, nil
}
