// Package fspiop is the protocol between FSPs of a Mojaloop scheme, the Open API for FSP Interoperability, seen from a DFSP: versions
// 1.0, 1.1 and 2.0, headers, data formats, error codes, and the body of every resource. It is pure: it reads and writes bytes and
// talks to nobody. Rules are those of the API Definition v2.0 (its section numbers equal those of v1.1) and, where the hub's own
// libraries are stricter, theirs. Unknown fields and headers are tolerated (§3.3.2); what is known must be right.
//
// This package is not part of the supported API, and may change in any release.
package fspiop

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Version is a version of a resource: major and minor.
type Version struct{ Major, Minor int }

// The versions that payhub speaks.
var (
	V1_0 = Version{1, 0}
	V1_1 = Version{1, 1}
	V2_0 = Version{2, 0}
)

// Versions lists them, oldest first.
func Versions() []Version { return []Version{V1_0, V1_1, V2_0} }

// String is how headers write it: 1.1.
func (v Version) String() string { return strconv.Itoa(v.Major) + "." + strconv.Itoa(v.Minor) }

// IsZero tells that no version was said.
func (v Version) IsZero() bool { return v == Version{} }

// AtLeast tells whether v is w or later.
func (v Version) AtLeast(w Version) bool {
	return v.Major > w.Major || v.Major == w.Major && v.Minor >= w.Minor
}

// ParseVersion reads 1.1. The result is zero when s is none.
func ParseVersion(s string) Version {
	major, minor, two := strings.Cut(s, ".")
	m, err := strconv.Atoi(major)
	n, err2 := strconv.Atoi(minor)
	if !two || err != nil || err2 != nil || m < 0 || n < 0 {
		return Version{}
	}
	return Version{m, n}
}

// ContentType is the media type of a resource's messages in a version: application/vnd.interoperability.quotes+json;version=1.1. It is
// also what to ask for in Accept.
func ContentType(resource Resource, version Version) string {
	return "application/vnd.interoperability." + string(resource) + "+json;version=" + version.String()
}

// mediaType is one media range as the hub's library takes it (central-services-shared 18): at most one blank on each side of the
// semicolon, no other parameter.
var mediaType = regexp.MustCompile(`^application/vnd\.interoperability\.([A-Za-z0-9]+)\+json(?:\s?;\s?version=(\d{1,9})(?:\.(\d{1,9}))?)?$`)

// ParseContentType reads the Content-Type header of a message of the resource. Major and minor must both be there (§3.3.4.2). Errors:
// 3102 absent, 3101 another media type, 3001 a version that is not supported.
func ParseContentType(header string, resource Resource, supported []Version) (Version, *Error) {
	if header == "" {
		return Version{}, NewError(CodeMissingElement, "the header content-type (of the body) is missing")
	}
	m := mediaType.FindStringSubmatch(header)
	if m == nil || m[1] != string(resource) || m[3] == "" {
		return Version{}, NewError(CodeMalformedSyntax, "the header content-type (of the body) is not "+exampleType(resource, supported))
	}
	version := ParseVersion(m[2] + "." + m[3])
	if !slices.Contains(supported, version) {
		return version, unacceptable("content-type", supported)
	}
	return version, nil
}

// Range is one entry of an Accept header.
type Range struct {
	Major, Minor int
	AnyMinor     bool // version=1
	AnyVersion   bool // no version at all
}

// admits tells whether a version may be answered to it.
func (r Range) admits(v Version) bool {
	return r.AnyVersion || r.Major == v.Major && (r.AnyMinor || r.Minor == v.Minor)
}

// ParseAccept reads the Accept header of a request for the resource, in order of preference (§3.3.4.1). Errors: 3102 absent, 3101
// anything else than media types of the resource, separated by commas without blanks.
func ParseAccept(header string, resource Resource) ([]Range, *Error) {
	if header == "" {
		return nil, NewError(CodeMissingElement, "the header accept is missing")
	}
	var ranges []Range
	for part := range strings.SplitSeq(header, ",") {
		m := mediaType.FindStringSubmatch(part)
		if m == nil || m[1] != string(resource) {
			return nil, NewError(CodeMalformedSyntax, "the header accept is not "+exampleType(resource, nil))
		}
		r := Range{AnyVersion: m[2] == "", AnyMinor: m[2] != "" && m[3] == ""}
		r.Major, _ = strconv.Atoi(m[2])
		r.Minor, _ = strconv.Atoi(m[3])
		ranges = append(ranges, r)
	}
	return ranges, nil
}

// Negotiate chooses the version to answer in: of the first entry of Accept that fits, the highest supported one. Errors: those of
// ParseAccept, and 3001 (HTTP 406) with the supported versions in its extensions when none fits.
func Negotiate(accept string, resource Resource, supported []Version) (Version, *Error) {
	ranges, problem := ParseAccept(accept, resource)
	if problem != nil {
		return Version{}, problem
	}
	for _, r := range ranges {
		best := Version{}
		for _, v := range supported {
			if r.admits(v) && v.AtLeast(best) {
				best = v
			}
		}
		if !best.IsZero() {
			return best, nil
		}
	}
	return Version{}, unacceptable("accept", supported)
}

// unacceptable is 406 with the supported versions, as key and value of an extension each (§3.3.4.3).
func unacceptable(header string, supported []Version) *Error {
	problem := NewError(CodeUnacceptableVersion, "the header "+header+" requests an unsupported version")
	for _, v := range supported {
		problem.Extensions = append(problem.Extensions, Extension{Key: strconv.Itoa(v.Major), Value: strconv.Itoa(v.Minor)})
	}
	return problem
}

// exampleType shows what a media type of the resource looks like.
func exampleType(resource Resource, supported []Version) string {
	version := V1_1
	if len(supported) > 0 {
		version = supported[len(supported)-1]
	}
	return ContentType(resource, version)
}
