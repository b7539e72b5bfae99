package rail

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
)

// The two forms of a reference: a payment's id, the number of the attempt and the kind. Providers store the short one, so it never changes.
var (
	longForm  = regexp.MustCompile(`^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(?:(c)ollect|(?:payee-([1-9][0-9]?):)?(p)ayout)$`)
	shortForm = regexp.MustCompile(`^[0-9a-f]{32}(?:c00|p[0-9]{2})$`)
)

// ShortReference returns the second name of an [Operation.Reference], for providers that limit theirs. It has 35 lower-case letters and
// digits, and is as unique as the reference.
func ShortReference(reference string) string {
	parts := longForm.FindStringSubmatch(reference)
	if parts == nil { // it names no operation of a payment, as in a probe
		sum := sha256.Sum256([]byte(reference))
		return hex.EncodeToString(sum[:17]) + "x"
	}
	id, kind, attempt := parts[1], parts[2]+parts[4], parts[3]
	return fmt.Sprintf("%s%s%02s", strings.ReplaceAll(id, "-", ""), kind, attempt)
}

// ExpandReference returns the reference that has a [ShortReference], in either case. It returns any other text unchanged.
func ExpandReference(text string) string {
	s := strings.ToLower(text)
	if !shortForm.MatchString(s) {
		return text
	}
	id := strings.Join([]string{s[:8], s[8:12], s[12:16], s[16:20], s[20:32]}, "-")
	switch s[32:] {
	case "c00":
		return id + ":collect"
	case "p00":
		return id + ":payout"
	}
	return id + ":payee-" + strings.TrimPrefix(s[33:], "0") + ":payout"
}

// ReturnReference names the return of an operation if the provider gives it no [Return.ID]. It is the [Movement.Reference] of that return.
func ReturnReference(reference string) string { return reference + ":return" }
