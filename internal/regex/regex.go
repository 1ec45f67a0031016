// Package regex compiles each of the program's regular expressions once, on first use. Compiling one
// takes longer than reading a typical file with it, and compiling all at start-up would delay every command.
package regex

import (
	"regexp"
	"sync"
)

var compiled sync.Map

// Cached is like regexp.MustCompile, but returns the same value for the same pattern. The cache never
// shrinks, so the pattern must not contain any of the user's input.
func Cached(pattern string) *regexp.Regexp {
	found, ok := compiled.Load(pattern)
	if !ok {
		found, _ = compiled.LoadOrStore(pattern, regexp.MustCompile(pattern))
	}
	return found.(*regexp.Regexp)
}
