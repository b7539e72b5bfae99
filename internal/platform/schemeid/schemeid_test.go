package schemeid

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/uuid"
)

func TestEveryUUIDHasItsOwnULID(t *testing.T) {
	random := rand.NewChaCha8([32]byte{1})
	for i := range 2000 {
		var raw uuid.UUID
		_, _ = random.Read(raw[:])
		raw[6] = byte(1+i%7)<<4 | raw[6]&0x0f
		raw[8] = 0x80 | raw[8]&0x3f
		spelled := ToULID(raw.String())
		if !IsULID(spelled) || spelled[0] != '7' || FromULID(spelled) != raw.String() {
			t.Fatalf("%s is spelled %s, which reads as %s", raw, spelled, FromULID(spelled))
		}
	}
}

// Schemes store the spelling, so it must never change.
func TestTheSpellingIsStable(t *testing.T) {
	for id, want := range map[string]string{
		"00000000-0000-5000-8000-000000000000": "7M000000000000000000000000",
		"ffffffff-ffff-7fff-bfff-ffffffffffff": "7ZZZZZZZZZZZZZZZZZZZZZZZZZ",
		"00000000-0000-1000-8000-000000000001": "74000000000000000000000001",
	} {
		if got := ToULID(id); got != want {
			t.Errorf("%s is spelled %s, want %s", id, got, want)
		}
	}
}

func TestOtherIDsStayAsTheyAre(t *testing.T) {
	for _, id := range []string{"", "01AN4Z07BY79KA1307SR9X4MV3", "70000000000000000000000000", "ZZZZZZZZZZZZZZZZZZZZZZZZZZ", "7M", "error"} {
		if ToULID(id) != id || FromULID(id) != id {
			t.Errorf("%q became %q and %q", id, ToULID(id), FromULID(id))
		}
	}
}

func TestAULIDKeepsItsTime(t *testing.T) {
	at := time.UnixMilli(1469918176385).UTC() // the example of the ULID specification
	id := New(at, [10]byte{})
	got, known := Time(id)
	if id != "01ARYZ6S410000000000000000" || !known || !got.Equal(at) {
		t.Errorf("%s has the time %s (%t)", id, got, known)
	}
	if _, known := Time("7M000000000000000000000000"); known {
		t.Error("the spelling of a UUID has a time")
	}
}
