// Package vary turns the flags --vary and --option into variants of a scenario, and judges variants so that they can be
// compared.
package vary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MaxVariants is the maximum number of scenario variants that one table may
// compare. A longer table would be unreadable.
const MaxVariants = 60

// A Variant is a version of a scenario with overrides.
type Variant struct {
	Values    []string // one value per --vary key, as the user typed it
	Overrides []string // PATH=VALUE overrides that produce this variant
	Label     string   // its name, or the KEY=VALUE pairs as the user typed them
	Spec      *scenario.Spec
}

// Expand parses the --vary flags and returns their keys and the Cartesian product of their
// values. The last key varies fastest.
func Expand(varyFlagValues []string) (keys []string, out []Variant, err error) {
	out = []Variant{{}}
	for _, text := range varyFlagValues {
		key, list, found := strings.Cut(text, "=")
		key = strings.TrimSpace(key)
		if !found || key == "" {
			return nil, nil, fmt.Errorf(
				"--vary %s is not valid; use PATH=VALUE,VALUE, as in producers.playback.config.acks=1,all", text,
			)
		}
		values, err := SplitValues(list)
		isSecret := func(value string) bool { return scenario.Override{Path: key, Value: value}.ContainsSecret() }
		switch {
		case isSecret(list) || slices.ContainsFunc(values, isSecret):
			return nil, nil, fmt.Errorf(
				"--vary %s: passwords and private keys do not affect the results; vary another key", key,
			)
		case err != nil:
			return nil, nil, fmt.Errorf("--vary %s: %w", key, err)
		case slices.Contains(keys, key):
			return nil, nil, fmt.Errorf("--vary %s is given twice; list all its values in one flag", key)
		case len(out)*len(values) > MaxVariants:
			return nil, nil, fmt.Errorf("--vary %s gives %d combinations, but the limit is %d; use fewer values",
				key, len(out)*len(values), MaxVariants)
		}
		keys = append(keys, key)
		before := out
		out = nil
		for _, t := range before {
			for _, value := range values {
				out = append(out, Variant{
					Values:    append(slices.Clip(t.Values), value),
					Overrides: append(slices.Clip(t.Overrides), key+"="+value),
					Label:     strings.TrimSpace(t.Label + " " + key + "=" + value),
				})
			}
		}
	}
	if len(out) < 2 {
		return nil, nil, fmt.Errorf(
			"--vary %s has only one value; list several, as in 1,2, or use `kafkasim run --set`", keys[0],
		)
	}
	return keys, out, nil
}

// WithSwitchesLast moves the PATH=VALUE overrides that select a client or a group protocol to the end,
// because the parser adapts only the settings that precede such an override.
func WithSwitchesLast(overrides []string) []string {
	var switches, others []string
	for _, o := range overrides {
		path, _, _ := strings.Cut(o, "=")
		if strings.HasSuffix(path, ".client") || strings.HasSuffix(path, ".protocol") {
			switches = append(switches, o)
		} else {
			others = append(others, o)
		}
	}
	return append(others, switches...)
}
