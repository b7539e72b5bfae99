package steady

import "testing"

func TestTimeGoesOnWhereItIsAheadOfTheClock(t *testing.T) {
	const hour = 3_600_000
	var c Clock
	last := int64(0)
	for _, at := range []struct {
		what               string
		wall, steady, want int64
	}{
		{"the clock is right", 10 * hour, 0, 10 * hour},
		{"it goes on", 10*hour + 1000, 1000, 10*hour + 1000},
		{"it is set an hour ahead", 11*hour + 2000, 2000, 11*hour + 2000},
		{"it is set back", 10*hour + 3000, 3000, 11*hour + 2000},
		{"time goes on, slower", 10*hour + 13_000, 13_000, 11*hour + 11_000},
		{"the clock jumps, and is still behind", 10*hour + 2_000_000, 23_000, 11*hour + 20_000},
		{"the clock has caught up", 21 * hour, 33_000, 21 * hour},
		{"and is all that counts", 21*hour + 1, 34_000, 21*hour + 1},
	} {
		if last = c.Now(at.wall, at.steady, last); last != at.want {
			t.Errorf("%s: %d, expected %d", at.what, last, at.want)
		}
	}
}
