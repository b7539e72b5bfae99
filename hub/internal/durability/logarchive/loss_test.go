package logarchive

import (
	"testing"
)

func TestWhatAnotherStoreShowsToBeMissing(t *testing.T) {
	for name, c := range map[string]struct {
		idle           bool
		witness        Witness
		cut            Cut
		lastSeen, want int64
	}{
		"the store is not ahead":       {witness: Witness{Position: 10, Time: 1000}, lastSeen: 90_000},
		"the backup has the rest":      {witness: Witness{Position: 20, Time: 36_000}, cut: Cut{Position: 20}},
		"the last moment":              {witness: Witness{Position: 20, Time: 1700}, want: 700},
		"an outage under traffic":      {witness: Witness{Position: 20, Time: 36_000}, want: 35_000},
		"another partition went on":    {witness: Witness{Position: 20, Time: 1700}, lastSeen: 9000, want: 8000},
		"the last moment after a rest": {idle: true, witness: Witness{Position: 20, Time: 9500, NextEvent: 9000}, want: 500},
		"an outage after a rest":       {idle: true, witness: Witness{Position: 20, Time: 9500, NextEvent: 3000}, want: 6500},
		"an idle head was not renewed": {idle: true, witness: Witness{Position: 20, Time: 36_000, NextEvent: 36_000}, want: 25_000},
	} {
		head := Head{WrittenAt: 1000, Idle: c.idle}
		head.End = Mark{Position: 10, Time: 1000}
		if got := c.witness.Missing(head, c.cut, c.lastSeen); got.Milliseconds() != c.want {
			t.Errorf("%s: %s are missing, want %d ms", name, got, c.want)
		}
	}
}
