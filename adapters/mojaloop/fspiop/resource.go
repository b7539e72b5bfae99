package fspiop

import (
	"net/url"
	"slices"
	"strings"
)

// Resource is a resource of the API, as media types and paths name it.
type Resource string

// The resources.
const (
	Parties             Resource = "parties"
	Participants        Resource = "participants"
	Quotes              Resource = "quotes"
	Transfers           Resource = "transfers"
	TransactionRequests Resource = "transactionRequests"
	Authorizations      Resource = "authorizations"
	Transactions        Resource = "transactions"
	BulkQuotes          Resource = "bulkQuotes"
	BulkTransfers       Resource = "bulkTransfers"
	Services            Resource = "services"
	FXQuotes            Resource = "fxQuotes"
	FXTransfers         Resource = "fxTransfers"
)

// Resources lists them all.
func Resources() []Resource {
	return []Resource{
		Parties, Participants, Quotes, Transfers, TransactionRequests, Authorizations, Transactions,
		BulkQuotes, BulkTransfers, Services, FXQuotes, FXTransfers,
	}
}

// Path is a request's path cut into its parts.
type Path struct {
	Resource Resource
	// Rest are the segments behind the resource, still escaped, without a last "error".
	Rest []string
	// IsError tells that the path ends in /error.
	IsError bool
}

// ResourceURI is what FSPIOP-URI says of an address: the path from the resource on, without scheme, host, and the prefix under which
// we or the hub serve it (Signature §3.1). It is "" when no resource is in it. Escapes stay as they are.
func ResourceURI(address string) string {
	if _, rest, ok := strings.Cut(address, "://"); ok {
		slash := strings.IndexByte(rest, '/')
		if slash < 0 {
			return ""
		}
		address = rest[slash:]
	}
	path, _, _ := strings.Cut(address, "?")
	for from := 0; ; {
		i := strings.IndexByte(path[from:], '/')
		if i < 0 {
			return ""
		}
		start := from + i
		segment, _, _ := strings.Cut(path[start+1:], "/")
		if slices.Contains(Resources(), Resource(segment)) {
			return path[start:]
		}
		from = start + 1
	}
}

// SplitPath cuts a path that begins with the resource, such as /transfers/{ID}/error. Error 3002 when it is none of the API.
func SplitPath(path string) (Path, *Error) {
	segments := strings.Split(strings.TrimPrefix(path, "/"), "/")
	resource := Resource(segments[0])
	if !slices.Contains(Resources(), resource) || slices.Contains(segments, "") {
		return Path{}, NewError(CodeUnknownURI, "the path "+path+" is not part of this API")
	}
	p := Path{Resource: resource, Rest: segments[1:]}
	if n := len(p.Rest); n > 1 && p.Rest[n-1] == "error" {
		p.Rest, p.IsError = p.Rest[:n-1], true
	}
	return p, nil
}

// Unescaped are the segments behind the resource without escapes: %2B is +. A segment that is no escape stays as it is.
func (p Path) Unescaped() []string {
	segments := make([]string, len(p.Rest))
	for i, segment := range p.Rest {
		text, err := url.PathUnescape(segment)
		if err != nil {
			text = segment
		}
		segments[i] = text
	}
	return segments
}
