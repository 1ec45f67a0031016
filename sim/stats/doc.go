// Package stats provides statistical estimators: mergeable sketches, confidence intervals,
// quantiles and two-sample tests. Every estimate comes with a measure of its uncertainty.
package stats
