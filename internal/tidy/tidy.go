// Package tidy tests project rules that no linter checks: the direction of imports between
// packages, what the core packages reach through third-party modules, that no result depends on map
// iteration order, that no replication starts a goroutine, and the maximum file length.
//
// It contains only tests. ARCHITECTURE.md gives the reasons.
package tidy
