// Package scenarios declares scenario.File under the package name that stored files use.
//
// Partial results (run --part) are encoded with gob, which writes the Go name of a slice type,
// including the name of the element's package. Declaring File in a package with another name would
// change the bytes of those files.
package scenarios

// File is the name and the text of a file that a scenario imports. Use it as scenario.File.
type File struct{ Name, Text string }
