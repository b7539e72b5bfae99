//go:build integration || slow

package rails

import (
	"net/http"
	"testing"
)

func TestATimelineShowsWhyARailsMessagesWereRejected(t *testing.T) {
	withHub(t, "an adapter", setup{}, func(h *hub) {
		const invalid = `{"state":"done","reason":7}`
		h.adapter.respond(invalid, invalid)
		id := h.payOut("10")
		h.expectAt("/api/v1/transfers/"+id, "reason has the wrong type")
		push(h, `{"reference":"`+h.awaitOrder().ShortReference+`","state":"paid"}`, http.StatusBadRequest)
		h.expectAt("/api/v1/transfers/"+id+"/timeline",
			"reason has the wrong type", "Message from acme to POST /rails/results/{tenant}/{rail}: rejected by payhub", `the state \"paid\"`)
		_, out, _ := h.Command("payment", "show", id)
		t.Log(out)
	})
}
