package config

import "time"

// OIDC is the identity provider of gateway.security.mode oidc.
type OIDC struct {
	Issuer         string        `koanf:"issuer"`
	Audience       string        `koanf:"audience"`
	CA             string        `koanf:"ca"`
	UsernameClaim  string        `koanf:"usernameClaim"`
	GroupsClaim    string        `koanf:"groupsClaim"`
	ClientID       string        `koanf:"clientId"`
	ClientSecret   string        `koanf:"clientSecret"`
	Scopes         []string      `koanf:"scopes"`
	SessionKey     string        `koanf:"sessionKey"`
	IdleTimeout    time.Duration `koanf:"idleTimeout"`
	MaxAge         time.Duration `koanf:"maxAge"`
	DeviceClientID string        `koanf:"deviceClientId"`
}

// RoleBinding assigns a role to certificates, by common name, and to the members of groups.
type RoleBinding struct {
	Role         string   `koanf:"role"`
	Certificates []string `koanf:"certificates"`
	Groups       []string `koanf:"groups"`
	Tenants      []string `koanf:"tenants"`
	JobTypes     []string `koanf:"jobTypes"`
	MemberOf     []string `koanf:"memberOf"`
	Messages     []string `koanf:"messages"`
	Processes    []string `koanf:"processes"`
}
