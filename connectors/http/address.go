package http

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// escapeAddress escapes what cannot stand in a URL's path or query, such as a blank. It leaves existing escapes as they are.
func escapeAddress(address string) string {
	scheme, rest, _ := strings.Cut(address, "://")
	hostEnd := strings.IndexAny(rest, "/?")
	if hostEnd < 0 {
		return address
	}
	escaped := []byte(scheme + "://" + rest[:hostEnd])
	for _, c := range []byte(rest[hostEnd:]) {
		if c > 0x7f || strings.IndexByte(" \"<>[]\\^`{|}", c) >= 0 {
			escaped = fmt.Appendf(escaped, "%%%02X", c)
		} else {
			escaped = append(escaped, c)
		}
	}
	return string(escaped)
}

// addParameters appends to a URL's query. Like Camunda's runtime, it keeps a parameter of the same name.
func addParameters(u *url.URL, parameters map[string]string) {
	if len(parameters) == 0 {
		return
	}
	pairs := strings.FieldsFunc(u.RawQuery, func(c rune) bool { return c == '&' })
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		pairs = append(pairs, strings.ReplaceAll(url.QueryEscape(name)+"="+url.QueryEscape(parameters[name]), "+", "%20"))
	}
	u.RawQuery = strings.Join(pairs, "&")
}
