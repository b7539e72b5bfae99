package mask

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
)

func TestIDsAreNotMasked(t *testing.T) {
	ids := []string{"01JE1234567890ABCDEFGHJKMN", "0af7651916cd43dd8448eb211c80319c", "2251799813685249"}
	for i := range 200 {
		ids = append(ids, uuid.NewSHA1(uuid.Nil, []byte{byte(i)}).String())
	}
	for _, id := range ids {
		if got, want := Text(fmt.Sprintf("row 12 %s of 27710101999", id)), "row 12 "+id+" of ****999"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, text := range []string{"Bearer " + ids[3], ids[3] + "@example.com", "token=" + ids[3], "DE89370400440532013000", "12345678901234567890123456"} {
		if Text(text) == text {
			t.Errorf("%q is not masked", text)
		}
	}
}
