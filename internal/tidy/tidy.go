// Package tidy tests the project rules that no linter checks:
//   - A package imports only from its own layer and lower layers.
//   - Core packages do not import network or process packages, even through third-party modules.
//   - No result depends on map iteration order.
//   - A single simulation run starts no goroutine.
//   - No Go file exceeds the line limit.
//
// The package contains only tests. ARCHITECTURE.md gives the reasons for the rules.
package tidy
