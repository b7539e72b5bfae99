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

// addParameters appends to a URL's query. Camunda's runtime keeps a parameter of the same name, whereas payhub's default replaces it.
func (c *caller) addParameters(u *url.URL, parameters map[string]string) {
	if len(parameters) == 0 {
		return
	}
	pairs := slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(pair string) bool {
		escaped, _, _ := strings.Cut(pair, "=")
		name, _ := url.QueryUnescape(escaped) // a broken name matches none
		_, replaced := parameters[name]
		return pair == "" || replaced && !c.likeCamunda
	})
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		pair := url.QueryEscape(name) + "=" + url.QueryEscape(parameters[name])
		if c.likeCamunda {
			pair = strings.ReplaceAll(pair, "+", "%20")
		}
		pairs = append(pairs, pair)
	}
	u.RawQuery = strings.Join(pairs, "&")
}
