package feel

import "time"

// ZoneRules returns the rules of an IANA time zone from the database that is built into the program.
func ZoneRules(name string) (rules *time.Location, ok bool) { return loadZone(name) }
