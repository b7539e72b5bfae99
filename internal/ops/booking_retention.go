package ops

import "context"

// forgetBookingTexts removes the rows' descriptions from some of the bookings before a time, and counts those bookings. The amounts and
// the rules stay, because later days are computed from them.
func (s *Store) forgetBookingTexts(ctx context.Context, before int64) (int, error) {
	type expired struct {
		id, step string
		booking  Booking
	}
	var all []expired
	const query = "SELECT record, break_id, step FROM bookings WHERE erased = 0 AND booked_at < ? LIMIT ?"
	err := s.each(ctx, query, []any{before, retentionStep}, func(r row) error {
		var e expired
		err := scanJSON(r, &e.booking, &e.id, &e.step)
		all = append(all, e)
		return err
	})
	if err != nil || len(all) == 0 {
		return 0, err
	}
	return len(all), s.update(ctx, func(t *transaction) {
		for _, e := range all {
			e.booking.Text = ""
			t.exec("UPDATE bookings SET record = ?, erased = 1 WHERE break_id = ? AND step = ?", t.encode(e.booking), e.id, e.step)
		}
	})
}
