package config

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config"
)

// secrets is the source of {{secrets.NAME}}.
func secrets(c *config.Loaded) secret.Provider { return c.Connectors.SecretSource() }

// resolveSecrets returns a copy of settings with each {{secrets.NAME}} replaced.
func resolveSecrets(ctx context.Context, c *config.Loaded, settings map[string]any) (map[string]any, error) {
	copied, err := withSecrets(ctx, secrets(c), settings)
	resolved, _ := copied.(map[string]any)
	return resolved, err
}

func withSecrets(ctx context.Context, from secret.Provider, v any) (any, error) {
	switch v := v.(type) {
	case string:
		return secret.Resolve(ctx, from, v, nil)
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			var err error
			if list[i], err = withSecrets(ctx, from, item); err != nil {
				return nil, err
			}
		}
		return list, nil
	case map[string]any:
		object := make(map[string]any, len(v))
		for name, item := range v {
			var err error
			if object[name], err = withSecrets(ctx, from, item); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		return object, nil
	}
	return v, nil
}
