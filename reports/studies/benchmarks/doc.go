// Package benchmarks holds published Kafka benchmarks as scenarios. Its test compares them with the
// models and generates the tables in docs/benchmarks.md (make golden).
package benchmarks
