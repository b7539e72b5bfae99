package backoffice

import (
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// maxParameter bounds what is searched for, in bytes.
const maxParameter = 256

// parameters are what a request asks for.
type parameters struct {
	url.Values
	page ops.Page
	// zone is that of a time without one. Nil is UTC.
	zone *time.Location
}

// parameters reads the query of a request for a list. A parameter that is not known is refused: a misspelt filter must not
// look like one that matches everything.
func (r *request) parameters(known ...string) (parameters, error) {
	q, err := r.query(append(known, "limit", "after", "sort", "order", "total")...)
	if err != nil {
		return q, err
	}
	q.page.After, q.page.Sort = q.Get("after"), q.Get("sort")
	if q.page.Ascending = q.Get("order") == "asc"; !slices.Contains([]string{"", "asc", "desc"}, q.Get("order")) {
		return q, wrong("order is %q: must be asc or desc", action.Short(q.Get("order")))
	}
	if q.page.Total, err = q.flag("total"); err != nil {
		return q, err
	}
	q.page.Limit, err = q.number("limit", 50, 1000)
	return q, err
}

// query reads a query that has nothing but the parameters that are known, each at most once.
func (r *request) query(known ...string) (q parameters, err error) {
	if q.Values, err = url.ParseQuery(r.URL.RawQuery); err != nil {
		return q, wrong("invalid query string: %v", err)
	}
	return checkQuery(r, q.Values, known...)
}

func checkQuery(r *request, values url.Values, known ...string) (q parameters, err error) {
	q.Values, q.zone = values, r.zone
	if isCSVExport(r.Request) {
		if _, err := q.flag(bomParameter); err != nil {
			return q, err
		}
		q.Del(bomParameter)
	}
	q.Del(pheeCorrelation)
	for name, values := range q.Values {
		switch {
		case !slices.Contains(known, name) && len(known) == 0:
			return q, wrong("unknown parameter %q", action.Short(name))
		case !slices.Contains(known, name):
			return q, wrong("unknown parameter %q; the parameters are %s", action.Short(name), strings.Join(known, ", "))
		case len(values) > 1 && name != "page" && name != "size": // Payment Hub EE reads the first of these.
			return q, wrong("%s is given more than once", name)
		case !action.Printable(values[0], maxParameter):
			return q, wrong("%s must be printable text of at most %d bytes", name, maxParameter)
		}
	}
	return q, nil
}

// number reads a whole number from 1 on; the standard one without the parameter.
func (q parameters) number(name string, standard, most int) (int, error) {
	text := q.Get(name)
	if text == "" {
		return standard, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > most {
		return 0, wrong("%s is %q: must be a number from 1 to %d", name, text, most)
	}
	return n, nil
}

// flag reads true or false; false without the parameter.
func (q parameters) flag(name string) (bool, error) {
	switch text := q.Get(name); text {
	case "", "false":
		return false, nil
	case "true":
		return true, nil
	default:
		return false, wrong("%s is %q: must be true or false", name, text)
	}
}

// key reads a key of the engine from the path.
func (r *request) key(name, what string) (int64, error) {
	key, err := strconv.ParseInt(r.PathValue(name), 10, 64)
	if err != nil || key <= 0 {
		return 0, wrong("%q is not the key of %s", action.Short(r.PathValue(name)), what)
	}
	return key, nil
}

// text reads an id from the path.
func (r *request) text(name string) (string, error) {
	id := r.PathValue(name)
	if !action.Printable(id, maxParameter) {
		return "", wrong("an id must be printable text of at most %d bytes", maxParameter)
	}
	return id, nil
}

// plain refuses parameters where there are none.
func (r *request) plain() error {
	_, err := r.query()
	return err
}

// key reads an optional key of the engine; 0 without the parameter.
func (q parameters) key(name string) (int64, error) {
	if !q.Has(name) {
		return 0, nil
	}
	return action.ParseKey(name, json.Number(q.Get(name)))
}
