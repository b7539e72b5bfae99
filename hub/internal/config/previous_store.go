package config

import (
	"fmt"
	"net/url"
	"path/filepath"

	"github.com/payhub/payhub/internal/upgrade"
)

// derivePreviousStore names the place beside the operations store where a restore puts what the recovery reads.
func (l *Loaded) derivePreviousStore() error {
	o := &l.Operations
	o.PreviousStore = filepath.Join(l.Engine.Data, "previous.db")
	if address, err := url.Parse(o.Store); err == nil && address.Scheme == "postgres" {
		query := address.Query()
		query.Set("search_path", "payhub_previous")
		address.RawQuery = query.Encode()
		o.PreviousStore = address.String()
	}
	if stated := l.Retired[upgrade.PreviousStore]; stated != "" && stated != o.PreviousStore && !l.IsDrill {
		return fmt.Errorf("%s is gone, and a recovery now reads %s. Finish any open recovery first, and remove the key",
			upgrade.PreviousStore, maskURL(o.PreviousStore))
	}
	return nil
}
