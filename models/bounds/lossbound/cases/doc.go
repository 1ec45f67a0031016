// Package cases has the tests of package lossbound on whole scenarios and against the batch model, and no other code.
// Beside that package's internal tests, they would need the batch model compiled a second time.
package cases
