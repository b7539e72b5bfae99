package ilp

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
)

// The types of packets, and the address that all of version 4 have in Mojaloop.
const (
	typeV1    = 1
	typeV4    = 12
	addressV4 = "g.mojaloop"
	timeV4    = "20060102150405" // and three digits of milliseconds
)

// Packet is what an ilpPacket says.
type Packet struct {
	Version    Version
	Amount     uint64 // minor units
	Address    string
	Expiration time.Time // version 4 only
	Condition  string    // version 4 only; base64url
	// Document is the transaction, JSON. It is personal data.
	Document []byte
}

func encodeV1(amount uint64, address, data string) string {
	body := binary.BigEndian.AppendUint64(nil, amount)
	body = appendOctets(body, address)
	body = appendOctets(body, data)
	return envelope(typeV1, append(body, 0))
}

func encodeV4(amount uint64, expiration time.Time, condition [32]byte, data string) string {
	at := expiration.UTC()
	body := binary.BigEndian.AppendUint64(nil, amount)
	body = append(body, at.Format(timeV4)...)
	body = fmt.Appendf(body, "%03d", at.Nanosecond()/1e6)
	body = append(body, condition[:]...)
	body = appendOctets(body, addressV4)
	return envelope(typeV4, appendOctets(body, data))
}

func envelope(kind byte, body []byte) string {
	return base64.RawURLEncoding.EncodeToString(append(appendLength([]byte{kind}, len(body)), body...))
}

// appendLength writes a length as OER does: up to 127 in one byte, else a byte that says how many bytes follow.
func appendLength(to []byte, n int) []byte {
	if n < 0x80 {
		return append(to, byte(n))
	}
	raw := binary.BigEndian.AppendUint64(nil, uint64(n))
	for raw[0] == 0 {
		raw = raw[1:]
	}
	return append(append(to, 0x80|byte(len(raw))), raw...)
}

func appendOctets(to []byte, s string) []byte { return append(appendLength(to, len(s)), s...) }

// cursor reads a packet's bytes; once something is missing it stays broken.
type cursor struct {
	rest   []byte
	broken bool
}

func (c *cursor) take(n int) []byte {
	if c.broken || n < 0 || n > len(c.rest) {
		c.broken = true
		return nil
	}
	taken := c.rest[:n]
	c.rest = c.rest[n:]
	return taken
}

func (c *cursor) length() int {
	first := c.take(1)
	if c.broken || first[0] < 0x80 {
		if c.broken {
			return 0
		}
		return int(first[0])
	}
	size := int(first[0] & 0x7f)
	if size == 0 || size > 4 {
		c.broken = true
		return 0
	}
	n := 0
	for _, b := range c.take(size) {
		n = n<<8 | int(b)
	}
	if n < 0x80 {
		c.broken = true // a length that needs no second byte has none: one packet, one form
	}
	return n
}

func (c *cursor) octets() []byte { return c.take(c.length()) }

// Parse reads an ilpPacket of either version. The error says what is wrong with it; whether the transaction is right is Check's.
func Parse(text string) (Packet, error) {
	raw, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
	if err != nil || len(raw) == 0 {
		return Packet{}, fmt.Errorf("ILP: the packet is not base64url")
	}
	outer := cursor{rest: raw[1:]}
	body := cursor{rest: outer.octets()}
	if outer.broken || len(outer.rest) > 0 {
		return Packet{}, fmt.Errorf("ILP: the packet's length differs from its length field")
	}
	switch raw[0] {
	case typeV1:
		return parseV1(&body)
	case typeV4:
		return parseV4(&body)
	}
	return Packet{}, fmt.Errorf("ILP: packets of type %d are neither payments of version 1 nor prepares of version 4", raw[0])
}

func parseV1(c *cursor) (Packet, error) {
	amount, address, data := c.take(8), c.octets(), c.octets()
	extensions := c.take(1)
	if c.broken || len(c.rest) > 0 || extensions[0] != 0 {
		return Packet{}, fmt.Errorf("ILP: the packet of version 1 is cut short or too long")
	}
	return withDocument(Packet{Version: V1, Amount: binary.BigEndian.Uint64(amount), Address: string(address)}, data)
}

func parseV4(c *cursor) (Packet, error) {
	amount, at, condition, address, data := c.take(8), c.take(17), c.take(32), c.octets(), c.octets()
	if c.broken || len(c.rest) > 0 {
		return Packet{}, fmt.Errorf("ILP: the packet of version 4 is cut short or too long")
	}
	expiration, err := time.Parse(timeV4+".000", string(at[:14])+"."+string(at[14:]))
	if err != nil {
		return Packet{}, fmt.Errorf("ILP: the packet's expiration is not a time")
	}
	return withDocument(Packet{
		Version: V4, Amount: binary.BigEndian.Uint64(amount), Address: string(address), Expiration: expiration,
		Condition: base64.RawURLEncoding.EncodeToString(condition),
	}, data)
}

func withDocument(p Packet, data []byte) (Packet, error) {
	text, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(string(data), "="))
	if err != nil {
		return Packet{}, fmt.Errorf("ILP: the packet's data is not base64url")
	}
	p.Document = text
	return p, nil
}

// PrepareCondition returns the condition in a packet of version 4. Unlike Parse it accepts any data, which is the payee's own affair.
func PrepareCondition(text string) (string, error) {
	raw, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
	if err != nil || len(raw) == 0 || raw[0] != typeV4 {
		return "", fmt.Errorf("ILP: the packet is not a prepare of version 4 in base64url")
	}
	outer := cursor{rest: raw[1:]}
	body := cursor{rest: outer.octets()}
	body.take(8 + 17) // amount and expiration
	condition := body.take(32)
	if body.broken {
		return "", fmt.Errorf("ILP: the packet of version 4 is cut short")
	}
	return base64.RawURLEncoding.EncodeToString(condition), nil
}
