package iso20022

import (
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

const (
	fspiopMediaType = "application/vnd.interoperability."
	isoMediaType    = fspiopMediaType + "iso20022."
)

// withULIDs are the resources whose path has a ULID.
var withULIDs = []fspiop.Resource{fspiop.Quotes, fspiop.Transfers, fspiop.FXQuotes, fspiop.FXTransfers}

// Covers reports whether a resource has the ISO 20022 media type. Participants and bulk quotes have it although their bodies stay
// FSPIOP, because the switch's services validate one media type for all their resources.
func Covers(resource fspiop.Resource) bool {
	others := []fspiop.Resource{fspiop.Parties, fspiop.Participants, fspiop.BulkQuotes}
	return slices.Contains(withULIDs, resource) || slices.Contains(others, resource)
}

// HasMediaType reports whether a message declares itself as ISO 20022.
func HasMediaType(h http.Header) bool { return strings.HasPrefix(h.Get("Content-Type"), isoMediaType) }

// EncodeHeaders changes FSPIOP's media types to those of ISO 20022. Signatures do not cover these headers.
func EncodeHeaders(h http.Header) { replaceMediaTypes(h, fspiopMediaType, isoMediaType) }

// DecodeHeaders returns a copy of h with FSPIOP's media types.
func DecodeHeaders(h http.Header) http.Header {
	h = h.Clone()
	replaceMediaTypes(h, isoMediaType, fspiopMediaType)
	return h
}

func replaceMediaTypes(h http.Header, from, to string) {
	for _, name := range []string{"Content-Type", "Accept"} {
		if value := h.Get(name); value != "" {
			h.Set(name, strings.ReplaceAll(value, from, to))
		}
	}
}

// EncodePath spells the ID of a path that begins with its resource as a ULID.
func EncodePath(path string) string { return respell(path, schemeid.ToULID) }

// DecodePath reverses EncodePath.
func DecodePath(path string) string { return respell(path, schemeid.FromULID) }

func respell(path string, spell func(string) string) string {
	segments := strings.Split(path, "/")
	if len(segments) < 3 || !slices.Contains(withULIDs, fspiop.Resource(segments[1])) {
		return path
	}
	segments[2] = spell(segments[2])
	return strings.Join(segments, "/")
}
