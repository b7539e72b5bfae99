package config

import (
	"slices"

	"github.com/payhub/payhub/internal/upgrade"
)

// readable are the settings and the retired keys, which the file and the environment may still have.
var readable = func() []Setting {
	all := slices.Clone(settings)
	for _, r := range upgrade.RetiredSettings {
		all = append(all, Setting{Key: r.Key, kind: text})
	}
	return all
}()

func findRetired(key string) (upgrade.RetiredSetting, bool) {
	i := slices.IndexFunc(upgrade.RetiredSettings, func(r upgrade.RetiredSetting) bool { return r.Key == key })
	if i < 0 {
		return upgrade.RetiredSetting{}, false
	}
	return upgrade.RetiredSettings[i], true
}
