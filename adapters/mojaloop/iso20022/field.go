package iso20022

import (
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

// conversion is one message in both formats. Encoding moves members from fspiop to iso, and decoding copies them back.
type conversion struct {
	Envelope
	fspiop, iso tree
	problem     *fspiop.Error // the first one
}

func (c *conversion) fail(code, format string, args ...any) {
	if c.problem == nil {
		c.problem = fspiop.Errorf(code, format, args...)
	}
}

// part converts some members of a message. Either direction may be nil.
type part struct{ encode, decode func(*conversion) }

// all combines parts, in order.
func all(parts ...part) part {
	each := func(direction func(part) func(*conversion)) func(*conversion) {
		return func(c *conversion) {
			for _, p := range parts {
				if convert := direction(p); convert != nil {
					convert(c)
				}
			}
		}
	}
	return part{
		encode: each(func(p part) func(*conversion) { return p.encode }),
		decode: each(func(p part) func(*conversion) { return p.decode }),
	}
}

// mapped is a string with one place in each format. The functions translate its value.
func mapped(fspiopPath, isoPath string, toISO func(string) string, fromISO func(string) (string, error)) part {
	return part{
		encode: func(c *conversion) { c.iso.set(isoPath, toISO(c.fspiop.takeText(fspiopPath))) },
		decode: func(c *conversion) {
			value := c.iso.get(isoPath)
			if value == nil {
				return
			}
			text, isString := value.(string)
			if !isString {
				c.fail(fspiop.CodeValidation, "%s is not a string", isoPath)
				return
			}
			translated, err := fromISO(text)
			if err != nil {
				c.fail(fspiop.CodeValidation, "%s %v", isoPath, err)
			}
			c.fspiop.set(fspiopPath, translated)
		},
	}
}

func same(s string) string { return s }

func infallible(translate func(string) string) func(string) (string, error) {
	return func(s string) (string, error) { return translate(s), nil }
}

func field(fspiopPath, isoPath string) part {
	return mapped(fspiopPath, isoPath, same, infallible(same))
}

// fixed is a member that ISO 20022 requires and that has the same value in every message.
func fixed(isoPath string, value any) part {
	return part{encode: func(c *conversion) { c.iso.set(isoPath, value) }}
}

// required rejects an inbound message without these members, so that the error names them as the sender knows them.
func required(isoPaths ...string) part {
	return part{decode: func(c *conversion) {
		for _, path := range isoPaths {
			if c.iso.get(path) == nil {
				c.fail(fspiop.CodeMissingElement, "%s is missing", path)
			}
		}
	}}
}

// identifier rejects a UUID: the response to it would carry its ULID, which the sender does not know.
func identifier(fspiopPath, isoPath string) part {
	return mapped(fspiopPath, isoPath, schemeid.ToULID, func(id string) (string, error) {
		if !schemeid.IsULID(id) {
			return "", errors.New("is not a ULID")
		}
		return schemeid.FromULID(id), nil
	})
}

// dateTime accepts any precision, as ISO 20022 does. FSPIOP has exactly three decimals.
func dateTime(fspiopPath, isoPath string) part {
	return mapped(fspiopPath, isoPath, same, infallible(func(text string) string {
		_, valid := fspiop.ParseDateTime(text)
		at, err := time.Parse(time.RFC3339Nano, text)
		if valid || err != nil {
			return text
		}
		return fspiop.FormatDateTime(at)
	}))
}

// The names of an amount's value, which depend on the amount's type.
const (
	active   = "ActiveCurrencyAndAmount"
	historic = "ActiveOrHistoricCurrencyAndAmount"
)

// money accepts trailing zeros, which ISO 20022 allows and FSPIOP does not.
func money(fspiopPath, isoPath, valueName string) part {
	return all(
		field(fspiopPath+".currency", isoPath+".Ccy"),
		mapped(fspiopPath+".amount", isoPath+"."+valueName, same, func(decimal string) (string, error) {
			amount, valid := fspiop.NormalAmount(decimal)
			if !valid {
				return "", errors.New("is not an amount with at most four decimals")
			}
			return amount, nil
		}),
	)
}

var isoStates = map[string]string{
	fspiop.StateCommitted: "COMM", fspiop.StateReserved: "RESV", fspiop.StateReceived: "RECV", fspiop.StateAborted: "ABOR",
}

func state(fspiopPath, isoPath string) part {
	return mapped(fspiopPath, isoPath, func(state string) string { return isoStates[state] }, func(code string) (string, error) {
		for state, known := range isoStates {
			if known == code {
				return state, nil
			}
		}
		return "", errors.New("is not one of COMM, RESV, RECV, ABOR")
	})
}
