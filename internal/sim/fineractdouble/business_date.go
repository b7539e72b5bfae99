package fineractdouble

import "time"

// SetBusinessDate sets the date of a tenant's postings. The zero time turns that feature off, and the clock's date counts.
func (s *Server) SetBusinessDate(tenant string, day time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.banks[tenant].businessDate = day
}

// today is a time on the business date.
func (s *Server) today(b *bank) time.Time {
	if b.businessDate.IsZero() {
		return s.options.Now()
	}
	return b.businessDate
}

// showTemplate is the template of a new transaction or office, of which the simulator knows only the date.
func (s *Server) showTemplate(c *call) answer {
	today := date(s.today(c.bank))
	return answer{200, map[string]any{"date": today, "openingDate": today}}
}

// dayLayouts are the values of dateFormat that the simulator knows.
var dayLayouts = map[string]string{"dd MMMM yyyy": "02 January 2006", "yyyy-MM-dd": time.DateOnly}

// dated reads the date of a command, which must not be after the business date. future is the code of that error.
func (s *Server) dated(b *bank, text, format, future string) (time.Time, *answer) {
	today := s.today(b)
	day, err := time.ParseInLocation(dayLayouts[format], text, today.Location())
	switch {
	case err != nil || text == "":
		return day, new(failed(400, "validation.msg.invalid.date.format", "The date is invalid", "transactionDate"))
	case day.After(today):
		return day, new(failed(403, future, "The day has not begun", "transactionDate"))
	}
	return day, nil
}

// CloseAccounting closes a tenant's accounting period up to today, or opens it again. Fineract then rejects every posting.
func (s *Server) CloseAccounting(tenant string, closed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.banks[tenant].closed = closed
}

func accountingClosed() answer {
	return failed(403, "error.msg.glJournalEntry.invalid.accounting.closed", "The accounting period is closed", "")
}
