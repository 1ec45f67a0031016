package scenario

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// An Override replaces or adds a value in a scenario before it is validated, as --set PATH=VALUE
// does.
type Override struct {
	Path  string // dotted key path, such as producers.playback.config.acks
	Value string // the new value, in the YAML syntax of a scenario file
}

// String returns the override as PATH=VALUE, the form that parse.OverrideFlag reads.
func (o Override) String() string { return o.Path + "=" + o.Value }

// ContainsSecret reports whether the override contains a secret, such as a password.
func (o Override) ContainsSecret() bool { return RedactOverrides([]Override{o})[0] != o }

// RedactOverrides returns a copy of overrides with all secrets redacted.
func RedactOverrides(overrides []Override) []Override {
	redacted := slices.Clone(overrides)
	for i := range redacted {
		o := &redacted[i]
		if _, name, inConfig := strings.Cut(o.Path, ".config."); inConfig && diag.ContainsSecretSettingName(name) {
			o.Value = diag.RedactedPlaceholder
		} else if strings.HasPrefix(o.Value, "{") || strings.HasPrefix(o.Value, "[") {
			o.Value = diag.RedactYAML(o.Value)
		}
	}
	return redacted
}
