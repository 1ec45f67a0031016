// Package regex declares regular expressions that are compiled on first use. Compiling one takes longer
// than reading a typical file with it, and compiling all at start-up would delay every command.
package regex

import (
	"regexp"
	"sync"
)

// A Pattern returns its compiled expression. It is safe for concurrent use.
type Pattern func() *regexp.Regexp

// Lazy returns the pattern for a package variable. If the expression is invalid, using the pattern panics.
func Lazy(expression string) Pattern {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
