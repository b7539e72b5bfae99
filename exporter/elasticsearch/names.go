package elasticsearch

import (
	"strings"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
)

// refused stands in the place of the value type for documents that the server does not take as they are.
const refused = "refused"

// names are those that Zeebe's exporter gives.
type names struct{ prefix, version, layout string }

// kind is a value type as it stands in names.
func kind(t record.ValueType) string {
	if t == audit.PaymentEvent {
		return "payment"
	}
	return strings.ReplaceAll(strings.ToLower(t.String()), "_", "-")
}

// index is where the documents of a kind and a time go, ms since the epoch.
func (n names) index(kind string, timestamp int64) string {
	return n.template(kind) + "_" + time.UnixMilli(timestamp).UTC().Format(n.layout)
}

// template covers the indexes of a kind of this version: another version may write other fields.
func (n names) template(kind string) string { return n.prefix + "_" + kind + "_" + n.version }

// alias finds all indexes of a kind.
func (n names) alias(kind string) string { return n.prefix + "-" + kind }
