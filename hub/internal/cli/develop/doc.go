// Package develop implements the commands of flow authors and integrators: they lint, test and deploy models, generate and check
// connectors and adapters, run simulators and inject faults.
package develop
