package config

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk/secret"
)

// ResolveSecrets returns a copy of settings with each {{secrets.NAME}} replaced.
func (c *Loaded) ResolveSecrets(ctx context.Context, settings map[string]any) (map[string]any, error) {
	copied, err := WithSecrets(ctx, c.Connectors.SecretSource(), settings)
	resolved, _ := copied.(map[string]any)
	return resolved, err
}

// WithSecrets does the same for any decoded value.
func WithSecrets(ctx context.Context, from secret.Provider, v any) (any, error) {
	switch v := v.(type) {
	case string:
		return secret.Resolve(ctx, from, v, nil)
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			var err error
			if list[i], err = WithSecrets(ctx, from, item); err != nil {
				return nil, err
			}
		}
		return list, nil
	case map[string]any:
		object := make(map[string]any, len(v))
		for name, item := range v {
			var err error
			if object[name], err = WithSecrets(ctx, from, item); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		return object, nil
	}
	return v, nil
}
