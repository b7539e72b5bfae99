package ops

import (
	"testing"
)

func TestABlockOfAnEarlierReleaseHasEveryTopic(t *testing.T) {
	s, err := Open(t.Context(), newFile(t))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	err = s.update(t.Context(), func(t *transaction) {
		t.exec("INSERT INTO event_blocks (partition, position, timestamp, events) VALUES (1, 5, 5, ?)", s.blocks.encode([]PaymentEvent{{}}))
	})
	if err != nil {
		t.Fatal(err)
	}
	if blocks, err := NewEventLog(s).BlocksAbout(t.Context(), []int64{7}, 1, 1, 5, 10); err != nil || len(blocks) != 1 {
		t.Errorf("got %d blocks (%v)", len(blocks), err)
	}
	if _, complete, err := NewEventLog(s).Topics(t.Context(), 1, 0, 5); err != nil || complete {
		t.Errorf("its topics count as known (%v)", err)
	}
}
