package config_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/hub/internal/config"
)

type sinkSettings struct {
	Brokers  []string      `koanf:"brokers"`
	Password string        `koanf:"password"`
	Every    time.Duration `koanf:"every"`
	Size     int           `koanf:"size"`
	TLS      struct {
		CA string `koanf:"ca"`
	} `koanf:"tls"`
}

func TestAnObjectIsReadStrictly(t *testing.T) {
	got := sinkSettings{Size: 7}
	err := config.Object(map[string]any{
		"brokers": []any{"a:1", "b:2"}, "password": uint64(1234), "every": "5m", "tls": map[string]any{"ca": "ca.pem"},
	}, &got)
	want := sinkSettings{Brokers: []string{"a:1", "b:2"}, Password: "1234", Every: 5 * time.Minute, Size: 7}
	want.TLS.CA = "ca.pem"
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, difference:\n%s", err, diff)
	}
	for _, c := range []struct {
		settings map[string]any
		want     string
	}{
		{map[string]any{"broker": "x"}, "unknown key broker (the nearest is brokers)"},
		{map[string]any{"Brokers": []any{}}, "unknown key Brokers (the nearest is brokers)"},
		{map[string]any{"tls": map[string]any{"cas": "s3cret"}}, "unknown key tls.cas (the nearest is tls.ca)"},
		{map[string]any{"every": 5}, "every must be a duration such as"},
		{map[string]any{"every": "s3cret"}, "every must be a duration such as"},
		{map[string]any{"size": "s3cret"}, "size must be a whole number"},
		{map[string]any{"password": []any{"s3cret"}}, "password must be text"},
		{map[string]any{"tls": "s3cret"}, "tls "},
		{map[string]any{"brokers": "s3cret"}, "brokers "},
	} {
		err := config.Object(c.settings, &sinkSettings{})
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%v: the error is %q, want in it: %s", c.settings, err, c.want)
		}
	}
}
