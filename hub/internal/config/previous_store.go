package config

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/payhub/payhub/internal/upgrade"
)

// PreviousStoreOf returns where a restore puts what the recovery reads. store is the path of a SQLite file or a postgres:// URL, and the
// result is a file in the same folder or a schema in the same database.
func PreviousStoreOf(store string) string {
	if !strings.Contains(store, "://") {
		return filepath.Join(filepath.Dir(store), "previous.db")
	}
	address, err := url.Parse(store)
	if err != nil {
		return "" // The store itself does not open.
	}
	query := address.Query()
	query.Set("search_path", previousSchema(address))
	address.RawQuery = query.Encode()
	return address.String()
}

// firstSchema matches the schema that gets the tables, in the parameter search_path or within the parameter options.
var firstSchema = regexp.MustCompile(`search_path=\s*"?([^\s",&]+)`)

// previousSchema differs for all stores of a database, so that no hub recovers the payments of another.
func previousSchema(store *url.URL) string {
	query := store.Query()
	schema := cmp.Or(store.User.Username(), query.Get("user"), "public") // Without a search_path, the user determines the schema.
	if match := firstSchema.FindStringSubmatch("search_path=" + query.Get("search_path") + "&" + query.Get("options")); match != nil {
		schema = match[1]
	}
	if schema == "payhub_operations" { // payhub init creates this pair.
		return "payhub_previous"
	}
	return "previous_" + notInSchema.ReplaceAllString(schema, "_")
}

var notInSchema = regexp.MustCompile(`\W`)

// StoreAddress returns the URL or the file of the operations store. Without a store, it is the file that SQLite would use.
func (c *Config) StoreAddress() string {
	if strings.Contains(c.Operations.Store, "://") {
		return c.Operations.Store
	}
	return filepath.Join(c.Engine.Data, "operations.db")
}

// derivePreviousStore rejects a retired key that names another place, because an open recovery may need what is there.
func (l *Loaded) derivePreviousStore() error {
	derived, stated := PreviousStoreOf(l.StoreAddress()), l.Retired[upgrade.PreviousStore]
	l.Operations.PreviousStore = derived
	if stated == "" || l.IsDrill || canonicalStore(stated) == canonicalStore(derived) {
		return nil
	}
	step := "If a recovery is open, move the file there"
	if strings.Contains(derived, "://") {
		step = "Create that schema, or rename the old one to it"
	}
	return fmt.Errorf("%s is gone, and a recovery now reads %s. %s. Then remove the key", upgrade.PreviousStore, maskURL(derived), step)
}

// canonicalStore returns one spelling for all addresses of a store.
func canonicalStore(store string) string {
	if address, err := url.Parse(store); err == nil && address.Scheme != "" {
		return address.Host + address.Path + "?" + address.Query().Get("search_path")
	}
	if absolute, err := filepath.Abs(store); err == nil {
		return absolute
	}
	return store
}
