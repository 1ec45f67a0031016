package parse

import (
	"errors"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

func versionDecoder(dst *yamlValue[scenario.Version]) decoder {
	return scalarDecoder(dst, scenariotree.ParseVersion, func() *jsonSchema {
		return &jsonSchema{example: `"4.3"`, OneOf: []*jsonSchema{
			{
				Type: "string",
				Enum: []string{"3.3", "3.4", "3.5", "3.6", "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3"},
			},
			{Type: "string", Pattern: `^4\.\d+$`, typeName: "a later 4.x"},
			{Type: "number", Minimum: floatPtr(3.3), Maximum: floatPtr(4.99)},
		}}
	})
}

var metadataVersionRegex = regex.Lazy(`^\d\.\d+([.-].+)?$`)

// metadataVersionDecoder decodes a metadata.version, given by name or by level, into whether it
// enables eligible leader replicas. They are enabled from 4.1-IV0, which is level 26
// (MetadataVersion.java, EligibleLeaderReplicasVersion.java).
func metadataVersionDecoder(dst *yamlValue[bool]) decoder {
	return scalarDecoder(dst, func(text string) (bool, error) {
		if level, err := strconv.Atoi(text); err == nil {
			return level >= 26, nil
		}
		if !metadataVersionRegex().MatchString(text) {
			return false, errors.New(`is not a metadata.version; write it as in "4.1-IV0"`)
		}
		return text >= "4.1", nil
	}, stringDecoder(new(yamlValue[string])).schema)
}
