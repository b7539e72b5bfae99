package server

import (
	"reflect"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Without its tag, config apply would reject a new setting as a secret.
func TestEveryBuiltInSettingIsDeclaredPublicOrSecret(t *testing.T) {
	var check func(path string, of reflect.Type)
	check = func(path string, of reflect.Type) {
		switch kind := of.Kind(); {
		case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
			check(path, of.Elem())
		case kind == reflect.Struct:
			for i := range of.NumField() {
				if f := of.Field(i); f.Tag.Get("koanf") != "" && f.Tag.Get("setting") == "" {
					check(path+"."+f.Name, f.Type)
				}
			}
		case kind != reflect.Bool && of != reflect.TypeFor[time.Duration]():
			t.Errorf(`%s needs the tag setting:"public", "secret", "url" or "file"`, path)
		}
	}
	check("Tenant", reflect.TypeFor[tenant.Tenant]())
	for kind, of := range settingsKinds.Rails {
		check(kind, of)
	}
}
