//go:build integration || slow

package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

func TestEverySettingIsObeyedIgnoredWithAWarningOrIrrelevant(t *testing.T) {
	var keys []string
	for _, s := range config.Settings() {
		keys = append(keys, s.Key)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[tenant.Tenant]()) {
		if !field.Anonymous {
			keys = append(keys, "tenant."+field.Tag.Get("koanf"))
		}
	}
	listed := slices.Concat(obeyedSettings, irrelevantSettings, sortedKeys(ignoredSettings))
	covers := func(name, key string) bool { return key == name || strings.HasPrefix(key, name+".") }
	for _, key := range keys {
		if !slices.ContainsFunc(listed, func(name string) bool { return covers(name, key) }) {
			t.Errorf("add %s to one of the lists in obeyed.go", key)
		}
	}
	for _, name := range listed {
		if !slices.ContainsFunc(keys, func(key string) bool { return covers(name, key) }) {
			t.Errorf("obeyed.go lists %s, which is no setting", name)
		}
	}
}
