package faultproxy

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
)

// Unit is that in which a provider's API takes amounts.
type Unit string

// The units. 1.50 USD is 1.50 in major units, and 150 in minor units.
const (
	Major Unit = "major"
	Minor Unit = "minor"
)

// Amount is a sum that the kit looks for in requests. It should be a number that they have for no other reason.
type Amount struct {
	Minor int64
	// Places is the number of the currency's decimal places.
	Places int
}

func powerOfTen(n int) *big.Rat {
	return new(big.Rat).SetInt(new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil))
}

func (a Amount) in(unit Unit) *big.Rat {
	value := big.NewRat(a.Minor, 1)
	if unit == Minor {
		return value
	}
	return value.Quo(value, powerOfTen(a.Places))
}

var decimal = regexp.MustCompile(`^[+-]?\d+(\.\d+)?$`)

// resembles reports whether a text is the amount with its decimal point at any place.
func (a Amount) resembles(text string) bool {
	digits := strings.NewReplacer(".", "", "-", "", "+", "").Replace(text)
	return decimal.MatchString(text) && strings.Trim(digits, "0") == strings.Trim(fmt.Sprint(a.Minor), "0")
}

// Carriers returns the requests that have the amount, in any unit.
func (a Amount) Carriers(exchanges []Exchange) []Exchange {
	return slices.DeleteFunc(slices.Clone(exchanges), func(e Exchange) bool {
		return !slices.ContainsFunc(e.fields(), func(f field) bool { return a.resembles(f.value) })
	})
}

// ErrNoAmount means that no request has the amount in a form that the kit can read.
var ErrNoAmount = errors.New("no request to the provider has the amount as a plain number")

// Check returns the requests that have the amount, with the known values. It fails unless each of them has it in the unit.
func (a Amount) Check(exchanges []Exchange, unit Unit, known ...string) (sent string, err error) {
	carriers := a.Carriers(exchanges)
	if len(carriers) == 0 {
		return "", ErrNoAmount
	}
	want := a.in(unit)
	isRight := func(f field) bool {
		if !a.resembles(f.value) {
			return false
		}
		value, _ := new(big.Rat).SetString(f.value) // It is a decimal.
		return value.Abs(value).Cmp(want) == 0
	}
	var shown []string
	for _, e := range carriers {
		request := e.Show(func(value string) bool { return a.resembles(value) || slices.Contains(known, value) })
		shown = append(shown, request)
		if !slices.ContainsFunc(e.fields(), isRight) {
			places, _ := want.FloatPrec()
			err = fmt.Errorf("the amount is %s in %s units, and the adapter sent %s", want.FloatString(places), unit, request)
		}
	}
	return strings.Join(shown, "; "), err
}

// CheckOrder returns an error unless an order has the amount in the unit. Without a unit, the decimal point may be anywhere.
func (p *Pattern) CheckOrder(order Exchange, amount Amount, unit Unit) error {
	_, err := amount.Check([]Exchange{order}, unit)
	switch {
	case errors.Is(err, ErrNoAmount):
		isAmount := func(value string) bool {
			return slices.Contains(order.fields(), field{p.field, value}) && decimal.MatchString(value)
		}
		return fmt.Errorf("the provider has got another amount than %s, in %s", amount.in(Major).FloatString(amount.Places), order.Show(isAmount))
	case unit == "":
		return nil
	}
	return err
}
