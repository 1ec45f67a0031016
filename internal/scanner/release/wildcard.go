package release

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file infers the values of placeholders from the files that exist. If a release has the values file
// values-{{name}}.yaml, then each such file is a deployment.

// placeholderRegex matches a parameter of an ApplicationSet or a variable of a script.
var placeholderRegex = regex.Lazy(`\{\{[^{}]*\}\}|\$\{\w+\}`)

// maxMatches limits the releases of a search that are inferred, because several placeholders multiply them.
const maxMatches = 1000

// A binding holds the values of some placeholders, by their text without spaces.
type binding struct {
	values map[string]string
	names  []string // the values in order
}

func (b binding) expander() *configfile.Expander {
	return &configfile.Expander{
		Pattern: placeholderRegex,
		Budget:  configfile.MaxBytes,
		Lookup: func(match []string) (configfile.Property, bool) {
			value, found := b.values[strings.ReplaceAll(match[0], " ", "")]
			return configfile.Property{Value: value}, found
		},
	}
}

func (b binding) isForProduction() bool { return slices.ContainsFunc(b.names, stage.IsProduction) }

// findBindings returns a binding for each values file that a path with placeholders can name. resolve returns the
// file that a path without placeholders names.
func (s *search) findBindings(written string, resolve func(written string) string) (all []binding) {
	tail := written
	if strings.HasPrefix(tail, "$") && !strings.HasPrefix(tail, "${") { // Argo CD's reference to another source.
		_, tail, _ = strings.Cut(tail, "/")
	}
	keys := placeholderRegex().FindAllString(tail, -1)
	literals := placeholderRegex().Split(strings.TrimLeft(path.Clean(tail), "./"), -1)
	if len(keys) == 0 || len(keys) != len(literals)-1 || !isYAML(tail) {
		return nil
	}
	for i := range literals {
		literals[i] = regexp.QuoteMeta(literals[i])
	}
	pattern, err := regexp.Compile(`(?:^|/)` + strings.Join(literals, `([^/]+)`) + `$`)
	for _, name := range s.names {
		if err != nil || s.matchCount >= maxMatches || !isYAML(name) || !pattern.MatchString(name) {
			continue
		}
		b := binding{values: map[string]string{}, names: pattern.FindStringSubmatch(name)[1:]}
		for i, key := range keys {
			b.values[strings.ReplaceAll(key, " ", "")] = b.names[i]
		}
		if values, _ := s.readMap(name); resolve(b.expander().ExpandText(written)) == name && !s.isChartFile(name) &&
			!isResource(values) {
			all = append(all, b)
			s.matchCount++
		}
	}
	return all
}

func isYAML(name string) bool { return path.Ext(name) == ".yaml" || path.Ext(name) == ".yml" }
