// Package simulated has the tests that check package guarantee against the batch model, and no other code. Beside that
// package's internal tests, they would need the batch model compiled a second time.
package simulated
