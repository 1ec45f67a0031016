// Package years implements the yearly model. It estimates the impact of years of failures as a sum
// over incident classes: the frequency of each class times its impact. The flow model (models/flow)
// computes the impact, using the batch model. The frequency of overlapping failures in one replica
// set comes from probability alone (models/markov).
//
// A Study consists of incident classes. Each has a frequency per run and some sample incidents,
// with their impact relative to a fault-free period of the same length. The setup type holds the
// scenario's brokers, partitions and faults, and metricTable holds the metrics of a run.
//   - window.go simulates a sample incident as some hours of the flow model.
//   - single_failures.go covers failures that occur alone.
//   - double_failures.go covers overlapping failures that a replica set survives.
//   - total_loss.go covers the loss of all replicas, using paths drawn by package markov.
//   - sum.go adds up the classes.
//   - draw.go draws individual runs for the samples of the result.
//   - expected.go sets the metrics of the result to their expected values.
//   - warnings.go reports estimates that rest on few samples.
//
// A study with other failure rates can reuse the samples.
//
// TestYearlyModelMatchesBatchModel (package models) compares the sum with the batch model, and
// TestYearlyIntervalCoverage checks its intervals against 200 estimates. Each is enabled by a flag.
package years
