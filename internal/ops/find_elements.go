package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
)

const incidentOfElement = "coalesce((SELECT min(incidents.key) FROM incidents WHERE incidents.instance_key = elements.instance_key " +
	"AND element_key = elements.key AND resolved_at = 0), 0)"

// elementName is the name of an element, or its id if it has none.
func elementName(o *outline, id string) any { return cmp.Or(o.names[id], id) }

var elementFields = fields{
	"elementInstanceKey": {column: "key"}, "elementInstanceScopeKey": {column: "scope_key"}, "elementId": {column: "element_id", is: texts},
	"type": {column: "type", is: texts}, "startDate": {column: "started_at"}, "processInstanceKey": {column: "instance_key"},
	"processDefinitionId": {column: "process_id", is: texts}, "processDefinitionKey": {column: "definition_key"}, "tenantId": tenant,
	"hasIncident": {column: "key IN (SELECT element_key FROM incidents WHERE resolved_at = 0)", is: flags},
	"incidentKey": {column: incidentOfElement},
	"elementName": {column: elementOf("definition_key", "element_id"), is: texts, model: elementName},
	// The table has only active elements. The others are in histories.
	"state": {is: texts, always: "ACTIVE"}, "endDate": {always: int64(0), optional: true},
}

// of gives a field of an element instance, except for its name.
func (e *Element) of(name string) any {
	switch name {
	case "elementInstanceKey":
		return e.Key
	case "elementInstanceScopeKey":
		return e.ScopeKey
	case "elementId":
		return e.ElementID
	case "type":
		return e.Type
	case "startDate":
		return e.EnteredAt
	case "endDate":
		return e.LeftAt
	case "processInstanceKey":
		return e.InstanceKey
	case "processDefinitionId":
		return e.ProcessID
	case "processDefinitionKey":
		return e.DefinitionKey
	case "hasIncident":
		return e.HasIncident
	case "incidentKey":
		return e.IncidentKey
	case "state":
		return e.State
	}
	return tenant.always
}

// Elements lists the element instances that match the terms. MoreThanTotal is also set if a shortened history may have had more.
func (f Finder) Elements(ctx context.Context, t Terms, p Page) (List[Element], error) {
	if t.onlyActiveElements() {
		return find(ctx, f.store, elementList, elementFields, t, p)
	}
	orders := t.orders(p)
	if err := elementFields.check(t, orders); err != nil {
		return List[Element]{}, err
	}
	scope, err := f.store.instanceScope(ctx, t, "elementInstanceKey", "elementInstanceScopeKey")
	if err != nil {
		return List[Element]{}, err
	}
	var outlines map[int64]*outline
	if t.mentions("elementName") || slices.ContainsFunc(orders, func(o Order) bool { return o.Field == "elementName" }) {
		if outlines, err = f.store.outlinesOf(ctx, scope); err != nil {
			return List[Element]{}, err
		}
	}
	of := func(e *Element, field string) any {
		if field == "elementName" {
			return elementName(cmp.Or(outlines[e.DefinitionKey], &outline{}), e.ElementID)
		}
		return e.of(field)
	}
	var found []Element
	var held budget
	incomplete := false
	err = f.store.eachElement(ctx, scope, t, func(e Element, omitted *OmittedSteps) error {
		switch {
		case omitted != nil:
			incomplete = incomplete || t.mayMatch(&e)
		case t.hold(func(field string) any { return of(&e, field) }):
			found = append(found, e)
			return held.take(len(e.ElementID))
		}
		return nil
	})
	if err != nil {
		return List[Element]{}, err
	}
	page, err := sortedPage(found, elementFields, orders, p, of, "processInstanceKey", "elementInstanceKey")
	page.MoreThanTotal = incomplete
	return page, err
}

// onlyActiveElements reports whether no element that has ended can match.
func (t Terms) onlyActiveElements() bool {
	incident, _ := t.equal("incidentKey").(int64)
	return t.equal("state") == Active.String() || t.equal("hasIncident") == true || incident != 0
}

// mayMatch reports whether an element instance that a history omits may match the terms.
func (t Terms) mayMatch(e *Element) bool {
	known := map[string]string{"elementId": "elementId", "type": "type", "state": "state"}
	return t.equal("elementInstanceKey") == nil && Terms{All: renamedTerms(t.All, known)}.hold(e.of)
}

// outlinesOf reads the models of the instances in a scope.
func (s *Store) outlinesOf(ctx context.Context, scope condition) (map[int64]*outline, error) {
	outlines := map[int64]*outline{}
	err := s.each(ctx, "SELECT DISTINCT definition_key FROM instances"+scope.sql(), scope.args, func(r row) error {
		var key int64
		err := r.Scan(&key)
		outlines[key] = nil
		return err
	})
	if err != nil {
		return nil, err
	}
	for key := range outlines {
		if outlines[key], err = s.outline(ctx, key); err != nil {
			return nil, err
		}
	}
	return outlines, nil
}

// eachElement visits the element instances of the instances in a scope. It may skip those that cannot match the terms. For the
// steps that a shortened history omits, it visits one element per id and state, with their counts.
func (s *Store) eachElement(ctx context.Context, scope condition, t Terms, visit func(Element, *OmittedSteps) error) error {
	incidents := map[int64]int64{} // by element
	open := "SELECT element_key, min(key) FROM incidents WHERE resolved_at = 0 " +
		"AND instance_key IN (SELECT key FROM instances" + scope.sql() + ")"
	err := s.each(ctx, open+" GROUP BY element_key", scope.args, func(r row) error {
		var element, incident int64
		err := r.Scan(&element, &incident)
		incidents[element] = incident
		return err
	})
	if err != nil {
		return err
	}
	var wanted sieve
	if id, ok := t.equal("elementId").(string); ok {
		wanted.needles = [][]string{{"\t" + id + "\t"}}
	}
	return s.eachHistory(ctx, scope, wanted, func(owner historyOwner, events []Event) error {
		e := Element{InstanceKey: owner.key, ProcessID: owner.processID, DefinitionKey: owner.definitionKey}
		for _, step := range stepsOf(events) {
			// The clones keep a search from holding on to the text of every history.
			step.ElementID, step.Type = strings.Clone(step.ElementID), strings.Clone(step.Type)
			e.Step, e.IncidentKey, e.HasIncident = step, incidents[step.Key], incidents[step.Key] != 0
			if err := visit(e, nil); err != nil {
				return err
			}
		}
		e.IncidentKey, e.HasIncident = 0, false
		for _, o := range omittedSteps(events) {
			byState := map[InstanceState]OmittedSteps{Completed: {Completed: o.Completed}, Terminated: {Terminated: o.Terminated}}
			for state, counts := range byState {
				if counts == (OmittedSteps{}) {
					continue
				}
				e.Step = Step{ElementID: o.ElementID, Type: o.Type, State: state.String()}
				if err := visit(e, &counts); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// instancesWithElement selects the instances that have one element instance for which all terms hold.
func instancesWithElement(ctx context.Context, q *query, scope condition, terms []Term) (c condition, err error) {
	t := Terms{All: renamedTerms(terms, map[string]string{
		"elementId": "elementId", "elementInstanceState": "state", "hasElementInstanceIncident": "hasIncident",
	})}
	if t.onlyActiveElements() {
		active, err := (&query{store: q.store, table: elementList.table, key: elementList.key, fields: elementFields}).where(ctx, t)
		c.where("key IN (SELECT instance_key FROM elements"+active.sql()+")", active.args...)
		return c, err
	}
	var keys []int64
	var held budget
	err = q.store.eachElement(ctx, scope, t, func(e Element, _ *OmittedSteps) error {
		if len(keys) > 0 && keys[len(keys)-1] == e.InstanceKey || !t.hold(e.of) {
			return nil
		}
		keys = append(keys, e.InstanceKey)
		return held.take(0)
	})
	return q.among(keys), err
}

// ElementCounts counts the element instances of the process instances that match the terms, by element id.
func (f Finder) ElementCounts(ctx context.Context, t Terms) ([]ElementCount, error) {
	if err := instanceFields.check(t, nil); err != nil {
		return nil, err
	}
	q := &query{store: f.store, table: instanceList.table, key: instanceList.key, fields: instanceFields, mask: t.Mask}
	scope, err := q.where(ctx, t)
	if err != nil {
		return nil, err
	}
	counts := map[string]ElementCount{}
	err = f.store.eachElement(ctx, scope, Terms{}, func(e Element, omitted *OmittedSteps) error {
		c := counts[e.ElementID]
		c.ElementID = e.ElementID
		switch {
		case omitted != nil:
			c.Completed += omitted.Completed
			c.Terminated += omitted.Terminated
		case e.State == Active.String():
			c.Active++
		case e.State == Completed.String():
			c.Completed++
		default:
			c.Terminated++
		}
		if e.HasIncident {
			c.Incidents++
		}
		counts[e.ElementID] = c
		return nil
	})
	return slices.SortedFunc(maps.Values(counts), func(a, b ElementCount) int { return cmp.Compare(a.ElementID, b.ElementID) }), err
}
