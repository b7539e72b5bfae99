package yamllimit_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/yamllimit"
)

// nested has nine levels of anchors. Each is a collection of the given form with ten aliases of the level before.
func nested(form string) string {
	text := "a0: &a0 {k: 1}\n"
	for i := 1; i < 9; i++ {
		text += fmt.Sprintf("a%d: &a%d "+form+"\n", i, i, strings.Repeat(fmt.Sprintf("*a%d, ", i-1), 9)+fmt.Sprintf("*a%d", i-1))
	}
	return text
}

func TestSmallDocumentsThatWouldExhaustTheMemoryAreRejected(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"aliases":        {nested("[%s]"), "the aliases expand to more than 8 MiB"},
		"merge keys":     {nested("{<<: [%s]}"), "the aliases expand"},
		"tagged aliases": {nested("!!seq [%s]"), "the aliases expand"},
		"a long string":  {"a: &a " + strings.Repeat("x", 100_000) + "\nb: [" + strings.Repeat("*a, ", 100) + "]", "the aliases expand"},
		"brackets":       {strings.Repeat("[", 100_000), "[1:65] nested more than 64 deep"},
		"dashes":         {strings.Repeat("- ", 100_000), "nested more than 64 deep"},
		"a long key":     {strings.Repeat("k", 100_000) + ": [" + strings.Repeat("1,", 10_000) + "]", "under long keys"},
		"too large":      {strings.Repeat("#", 300_000), "the limit is 262144"},
	} {
		if _, err := yamllimit.Parse([]byte(c.text), 256<<10); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestOrdinaryAliasesAreAccepted(t *testing.T) {
	text := "base: &base {amount: 1 USD, payer: a, payee: b}\nempty: &empty\ncases:\n" +
		strings.Repeat("  - {<<: *base, more: *empty}\n", 2_000)
	if _, err := yamllimit.Parse([]byte(text), 256<<10); err != nil {
		t.Error(err)
	}
}
