// Package upgrade has what only a hub with the data or the settings of an earlier release needs.
package upgrade
