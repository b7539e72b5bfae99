package config_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

func TestTheProxyOfCallbacksIsCheckedAndItsPasswordCovered(t *testing.T) {
	for address, fits := range map[string]bool{
		"http://hub:canary@proxy:3128": true, "http://canary@proxy": true, "https://proxy": true,
		"hub:canary@proxy:3128": false, "socks5://hub:canary@proxy": false, "http://hub:canary%@proxy": false, "http://:3128": false,
	} {
		l, err := config.Load(config.Sources{Defaults: map[string]any{"hub.callbackProxy": address}})
		said := fmt.Sprint(err)
		if err == nil {
			said = fmt.Sprint(l.Show())
		}
		if (err == nil) != fits || strings.Contains(said, "canary") {
			t.Errorf("%s: %s", address, said)
		}
	}
}
