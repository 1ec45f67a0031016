package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// configDecoder decodes a config: map of Kafka settings.
func configDecoder(dst *yamlValue[[]scenario.Setting]) decoder {
	f := settingsDecoder(dst)
	baseSchema := f.schema
	decode := f.decode
	f.decode = func(r *parser, label string, n *node) {
		if n.Kind == scalarNode && isSettingsFileName(n.Text) {
			dst.node = n
			r.errorf(n.Position,
				"%s: %s looks like a file name; to read the settings from a file, write %s: {file: %s}",
				label, quantity.Quote(n.Text), label, scenariotree.FormatScalar(n.Text, false))
			return
		}
		decode(r, label, n)
	}
	f.schema = func() *jsonSchema {
		s := baseSchema()
		file := stringDecoder(new(yamlValue[string])).schema()
		file.Description = "an application or broker configuration file; settings next to file override it"
		profile := stringDecoder(new(yamlValue[string])).schema()
		profile.Description = "the Spring or Quarkus profile to read from file"
		s.Properties = map[string]*jsonSchema{"file": file, "profile": profile}
		return s
	}
	return f
}

// clientConfigDecoder is configDecoder for a producer or group, whose library may allow nested settings.
func clientConfigDecoder(dst *yamlValue[[]scenario.Setting]) decoder {
	f := configDecoder(dst)
	flatSchema := f.schema
	f.schema = func() *jsonSchema {
		s := flatSchema()
		s.AdditionalProperties = &jsonSchema{Types: []string{"string", "number", "boolean", "object", "array", "null"}}
		return s
	}
	return f
}

// isSettingsFileName reports whether text is more likely the name of a file than a setting, such as
// linger.ms=5.
func isSettingsFileName(text string) bool {
	return strings.ContainsAny(text, "./") && !strings.ContainsAny(text, "=:")
}
