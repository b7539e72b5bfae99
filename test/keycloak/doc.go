// Package keycloak tests single sign-on against a real Keycloak on loopback, with Chromium and published Zeebe clients.
package keycloak
