package schema

import (
	"fmt"
	"slices"
)

// BreaksCallers says what about a new schema of an input refuses values that fitted the old one, by what the schemas
// say themselves: types, fields that became required, values that are no longer taken, a new pattern or format.
func BreaksCallers(before, now *Schema) (reasons []string) {
	c := comparison{seen: map[[2]*Schema]bool{}, input: true}
	c.compare("", before, now)
	return c.reasons
}

// BreaksReaders says what about a new schema of an output surprises those who read the old one: types, fields that are
// gone or no longer sure, values that did not exist.
func BreaksReaders(before, now *Schema) (reasons []string) {
	c := comparison{seen: map[[2]*Schema]bool{}}
	c.compare("", before, now)
	return c.reasons
}

type comparison struct {
	reasons []string
	seen    map[[2]*Schema]bool // of types that contain themselves
	input   bool
}

func (c *comparison) add(path, format string, args ...any) {
	if path == "" {
		path = "the value"
	}
	c.reasons = append(c.reasons, path+": "+fmt.Sprintf(format, args...))
}

func (c *comparison) compare(path string, before, now *Schema) {
	before, now = before.target(), now.target()
	if c.seen[[2]*Schema{before, now}] {
		return
	}
	c.seen[[2]*Schema{before, now}] = true
	if before.Type != now.Type && (!c.input || now.Type != "") {
		c.add(path, "was %s and is %s", typeOr(before), typeOr(now))
		return
	}
	c.values(path, before, now)
	c.members(path, before, now)
	if before.Items != nil && now.Items != nil {
		c.compare(path+"/*", before.Items, now.Items)
	}
	if before.Additional != nil && now.Additional != nil {
		c.compare(path+"/*", before.Additional, now.Additional)
	}
}

func (c *comparison) values(path string, before, now *Schema) {
	if c.input {
		for _, v := range before.Enum {
			if len(now.Enum) > 0 && !slices.Contains(now.Enum, v) {
				c.add(path, "no longer accepts %s", v)
			}
		}
		if len(before.Enum) == 0 && len(now.Enum) > 0 {
			c.add(path, "now accepts only some values")
		}
		if now.Pattern != before.Pattern && now.Pattern != "" {
			c.add(path, "must match %s now", now.Pattern)
		}
		if now.Format != before.Format && now.Format != "" {
			c.add(path, "must be a %s now", now.Format)
		}
		return
	}
	for _, v := range now.Enum {
		if len(before.Enum) > 0 && !slices.Contains(before.Enum, v) {
			c.add(path, "may be %s now", v)
		}
	}
}

func (c *comparison) members(path string, before, now *Schema) {
	for _, old := range before.Properties {
		at := path + "/" + escape(old.Name)
		new, there := now.field(old.Name)
		switch {
		case !there && !c.input:
			c.add(at, "is gone")
		case there:
			if c.input && new.Required && !old.Required {
				c.add(at, "is required now")
			}
			if !c.input && old.Required && !new.Required {
				c.add(at, "may be absent now")
			}
			c.compare(at, old.Schema, new.Schema)
		}
	}
	for _, f := range now.Properties {
		if _, known := before.field(f.Name); !known && f.Required && c.input {
			c.add(path+"/"+escape(f.Name), "is required now")
		}
	}
}

func (s *Schema) field(name string) (Field, bool) {
	for _, f := range s.Properties {
		if f.Name == name {
			return f, true
		}
	}
	return Field{}, false
}

// target is what a reference stands for, else the schema itself.
func (s *Schema) target() *Schema {
	if s.refers != nil {
		return s.refers
	}
	return s
}

func typeOr(s *Schema) string {
	if s.Type == "" {
		return "anything"
	}
	return s.Type
}
