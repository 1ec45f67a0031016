// Package tidy tests the project rules that no linter checks:
//   - A package imports only from its own layer and lower layers.
//   - The root package does not link the scanner, and the command does not link test support.
//   - Core packages do not import network or process packages, even through third-party modules.
//   - No result depends on map iteration order.
//   - A single simulation run starts no goroutine.
//   - No package variable is assigned or modified.
//   - Every string that is used as the name of a metric or model is one, also in tests.
//   - Every package compiles on Windows and macOS.
//   - No check in a test accepts NaN.
//
// The package contains only tests, which make lint runs. ARCHITECTURE.md gives the reasons for the rules.
package tidy
