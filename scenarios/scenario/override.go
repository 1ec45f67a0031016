package scenario

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// An Override replaces a value of a scenario before it is checked, or adds one:
// what --set PATH=VALUE gives.
type Override struct {
	Path  string // producers.playback.config.acks
	Value string // as a file would have it
}

// String is the override as ParseOverride reads it.
func (o Override) String() string { return o.Path + "=" + o.Value }

// Secret reports whether the override says something that is nobody's business.
func (o Override) Secret() bool { return RedactOverrides([]Override{o})[0] != o }

// RedactOverrides hides what overrides say of secrets.
func RedactOverrides(overrides []Override) []Override {
	shown := slices.Clone(overrides)
	for i := range shown {
		o := &shown[i]
		if _, name, inConfig := strings.Cut(o.Path, ".config."); inConfig && diag.IsSecret(name) {
			o.Value = diag.Redacted
		} else if strings.HasPrefix(o.Value, "{") || strings.HasPrefix(o.Value, "[") {
			o.Value = diag.RedactYAML(o.Value)
		}
	}
	return shown
}
