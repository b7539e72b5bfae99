package feel

func compilePath(c *compiler, e *path) node {
	c.noteRead(e)
	of, key := c.compile(e.of), e.key
	dmn := c.profile == DMN
	root, source := rootOf(e), sourceOf(e)
	return func(m *machine) Value {
		holder := of(m)
		if isOptional(m, source) {
			m.strict = false
			defer func() { m.strict = true }()
		}
		v := memberOf(m, holder, key, dmn)
		if m.strict && v.kind == KindNull {
			checkNullField(m, root, key)
		}
		return v
	}
}

// rootOf returns the name with which a path starts, or "" if it starts with another expression.
func rootOf(e expr) string {
	switch e := e.(type) {
	case *path:
		return rootOf(e.of)
	case *nameRef:
		return e.name
	}
	return ""
}

// sourceOf is rootOf, and also looks through filters.
func sourceOf(e expr) string {
	switch e := e.(type) {
	case *path:
		return sourceOf(e.of)
	case *filter:
		return sourceOf(e.of)
	}
	return rootOf(e)
}

// memberOf reads a key of a context, of every item of a list, or a property of a temporal value.
func memberOf(m *machine, v Value, key string, dmn bool) Value {
	switch v.kind {
	case KindContext:
		if member, found := m.get(v, key); found {
			return member
		}
		if v.x != rawJSON && len(v.context().entries) == 0 {
			return m.warn(NoContextEntryFound, "No context entry found with key '#'. The context is empty", key)
		}
		return m.warn(NoContextEntryFound, "No context entry found with key '#'. Available keys: &", key, v)
	case KindNull:
		if v.x == missing {
			return v
		}
		return m.warn(NoContextEntryFound, "No context entry found with key '#'. The context is null", key, v)
	case KindList:
		items := m.items(v)
		if !m.step(len(items)) || !m.grow(valueSize*len(items)) || !m.enter() {
			return Null
		}
		defer m.leave()
		members := make([]Value, len(items))
		for i, item := range items {
			members[i] = memberOf(m, item, key, dmn)
		}
		return List(members...)
	}
	if p, found := property(v, key, dmn); found {
		return p
	}
	if len(m.warnings) < maxWarnings {
		m.warn(NoPropertyFound, "No property found with name '#' of value '%'. Available properties: ", key, v)
		m.warnings[len(m.warnings)-1].detail = properties(v)
	}
	return Null
}

// property reads a property of a temporal value (DMN table 60 and following).
func property(v Value, key string, dmn bool) (Value, bool) {
	switch v.kind {
	case KindDate:
		return dateProperty(v.n, key)
	case KindTime:
		return timeProperty(v, v.n, key)
	case KindDateTime:
		day, second := floorDiv(v.n, 86400)
		if p, found := dateProperty(day, key); found {
			return p, true
		}
		return timeProperty(v, second, key)
	case KindYearsMonthsDuration:
		switch key {
		case "years":
			return Int(v.n / 12), true
		case "months":
			return Int(v.n % 12), true
		case "value":
			return Int(v.n), dmn
		}
	case KindDaysTimeDuration:
		return durationProperty(v, key, dmn)
	case KindRange:
		return rangeProperty((*Range)(v.p), key, dmn)
	}
	return Null, false
}

func dateProperty(days int64, key string) (Value, bool) {
	year, month, day := dateOf(days)
	switch key {
	case "year":
		return Int(year), true
	case "month":
		return Int(month), true
	case "day":
		return Int(day), true
	case "weekday":
		return Int(weekday(days)), true
	}
	return Null, false
}

func timeProperty(v Value, second int64, key string) (Value, bool) {
	switch key {
	case "hour":
		return Int(second / 3600), true
	case "minute":
		return Int(second / 60 % 60), true
	case "second":
		return Int(second % 60), true
	case "time offset":
		if z := v.zone(); z != nil {
			return daysTime(int64(z.offset), 0), true
		}
		return Null, true
	case "timezone":
		if z := v.zone(); z != nil && z.rules != nil {
			return String(z.name), true
		}
		return Null, true
	}
	return Null, false
}

// durationProperty reads the parts of a days-time duration; all have its sign.
func durationProperty(v Value, key string, dmn bool) (Value, bool) {
	seconds := v.n
	if seconds < 0 && v.x > 0 {
		seconds++ // the fraction counts upwards
	}
	switch key {
	case "days":
		return Int(seconds / 86400), true
	case "hours":
		return Int(seconds / 3600 % 24), true
	case "minutes":
		return Int(seconds / 60 % 60), true
	case "seconds":
		return Int(seconds % 60), true
	case "value":
		return durationAmount(v), dmn
	}
	return Null, false
}

func rangeProperty(r *Range, key string, dmn bool) (Value, bool) {
	switch key {
	case "start":
		return r.Low, dmn
	case "end":
		return r.High, dmn
	case "start included":
		return Bool(r.LowClosed), dmn
	case "end included":
		return Bool(r.HighClosed), dmn
	}
	return Null, false
}

// properties names what property knows of a kind, for a warning.
func properties(v Value) string {
	switch v.kind {
	case KindDate:
		return "'year', 'month', 'day', 'weekday'"
	case KindTime:
		return "'timezone', 'second', 'time offset', 'minute', 'hour'"
	case KindDateTime:
		return "'timezone', 'year', 'second', 'month', 'day', 'time offset', 'weekday', 'minute', 'hour'"
	case KindYearsMonthsDuration:
		return "'years', 'months'"
	case KindDaysTimeDuration:
		return "'days', 'hours', 'minutes', 'seconds'"
	}
	return ""
}

// compileFilter compiles "list[condition]". A condition that is a number selects the item at that position, from 1, or from the
// end when it is negative; any other is evaluated for each item. To know which, it is evaluated once without an item,
// unless it is a comparison or an invocation; those may give a number for an item, too (feel-scala, down to what it
// warns of).
func compileFilter(c *compiler, e *filter) node {
	of := c.compile(e.of)
	probe := needsProbe(e.condition, c.profile)
	layers, slots := c.mark()
	slot := c.pushItem()
	condition, steps := c.weigh(e.condition)
	c.release(layers, slots)
	scalars, source := c.profile == DMN, sourceOf(e)
	return func(m *machine) Value {
		v := of(m)
		if v.kind == KindNull && isOptional(m, source) {
			return Null
		}
		if v.kind != KindList {
			if !scalars || v.kind == KindNull {
				return m.warn(InvalidType, "Expected list but found '%'", "", v)
			}
			v = List(v) // DMN 10.3.2.5: a value is taken for a list of one
		}
		if probe {
			m.frame.locals[slot] = Value{x: noItem}
			warned := len(m.warnings)
			strict := m.strict
			m.strict = false // the fields of the item are unknown here
			index := condition(m)
			m.strict = strict
			if index.kind == KindNumber {
				return selectItem(m, m.items(v), index)
			}
			if scalars || strict {
				m.warnings = m.warnings[:warned]
			}
		}
		return filterItems(m, m.items(v), slot, condition, steps)
	}
}

func needsProbe(e expr, p Profile) bool {
	switch e := e.(type) {
	case *comparison:
		return e.op == notEqual
	case *call:
		return p == DMN
	}
	return true
}

// selectItem is itemAt with a warning for a position that the list does not have.
func selectItem(m *machine, items []Value, index Value) Value {
	if i, ok := index.AsInt64(); !m.strict && (!ok || i == 0 || max(i, -i) > int64(len(items))) {
		return m.warn(OutOfBounds, "The list has no item at the position, which is $", "", index)
	}
	return itemAt(items, index)
}

func itemAt(items []Value, index Value) Value {
	i, ok := index.AsInt64()
	n := int64(len(items))
	switch {
	case !ok:
		return Null
	case i > 0 && i <= n:
		return items[i-1]
	case i < 0 && -i <= n:
		return items[n+i]
	}
	return Null
}

func filterItems(m *machine, items []Value, slot int, condition node, steps int) Value {
	var kept []Value
	for _, item := range items {
		if !m.step(steps) {
			return Null
		}
		m.frame.locals[slot] = item
		switch v := condition(m); {
		case v.kind == KindNumber:
			return itemAt(items, v)
		case v.kind == KindBoolean && v.n != 0:
			kept = append(kept, item)
		}
	}
	if !m.grow(valueSize * len(kept)) {
		return Null
	}
	return List(kept...)
}
