// Package diag holds what the messages about a scenario file have in common: the Problem type,
// suggestions for misspelled names, and the redaction of secrets.
package diag

import "fmt"

// A Problem is one thing wrong with a file.
type Problem struct {
	File         string
	Line, Column int    // from 1
	Message      string // what is wrong; what would be right
	Planes       Plane  // in Spec.Unsupported: those that cannot do it
	Doubt        bool   // in Spec.Warnings: what was simulated may not be what the files mean, and reports say so first
}

// Error is the problem in one line: FILE:LINE:COL: what is wrong; what would be
// right.
func (p Problem) Error() string {
	switch {
	case p.Line == 0 && p.File == "":
		return p.Message
	case p.Line == 0:
		return fmt.Sprintf("%s: %s", p.File, p.Message)
	default:
		return fmt.Sprintf("%s:%d:%d: %s", p.File, p.Line, p.Column, p.Message)
	}
}

// A Plane is a model that runs scenarios, or several of them: their sum.
type Plane uint8

// The planes.
const (
	BatchPlane Plane = 1 << iota // every batch and every request is an event
	FlowPlane                    // a day: rates, backlogs, members

	AllPlanes = BatchPlane | FlowPlane
)
