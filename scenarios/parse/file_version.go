package parse

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// oldestKRaftMinor is the minor version of the first 3.x release in which KRaft was
// production-ready (see the 3.3 release notes).
const oldestKRaftMinor = 3

var kafkaVersionRegex = regex.Lazy(`^(\d)\.(\d+)([.-].+)?$`)

// parseVersion returns the modelled Kafka version for a version string. Versions 3.3 to 3.6 map to
// 3.7, and later 4.x releases to the newest. Suffixes are accepted, as in 4.1.2, 4.1-IV1 and 4.1.x.kraft.
func parseVersion(text string) (scenario.Version, error) {
	found := kafkaVersionRegex().FindStringSubmatch(strings.TrimSpace(text))
	if found == nil {
		return 0, errors.New(`is not a version of Kafka; write it as in "4.3"`)
	}
	major := found[1]
	n, err := strconv.Atoi(found[2])
	var names []string
	for _, v := range scenario.Versions {
		names = append(names, v.String())
		if v.String() == major+"."+strconv.Itoa(n) {
			return v, nil
		}
	}
	switch {
	case err != nil || (major == "3" && n > 9):
		return 0, errors.New(`is not a version of Kafka; write it as in "4.3"`)
	case major == "3" && n >= oldestKRaftMinor:
		return scenario.V37, nil
	case major == "4":
		return scenario.Versions[len(scenario.Versions)-1], nil
	case major < "4":
		return 0, fmt.Errorf(
			`is older than 3.%d, from which on clusters run without ZooKeeper; write kafka: "%s" for the nearest rules`,
			oldestKRaftMinor, scenario.V37,
		)
	}
	return 0, errors.New("is not a supported Kafka version; use one of " + strings.Join(names, ", "))
}

// isLaterRelease reports whether a valid version string has a higher minor version than v.
func isLaterRelease(text string, v scenario.Version) bool {
	given, _ := strconv.Atoi(kafkaVersionRegex().FindStringSubmatch(strings.TrimSpace(text))[2])
	_, modelled := v.Numbers()
	return given > modelled
}

// declaresKafka3 reports whether the kafka key of a cluster names a 3.x version.
func declaresKafka3(cluster *node) bool {
	v, err := parseVersion(cluster.Use("kafka").TrimmedText())
	return err == nil && v.IsKafka3()
}

func versionDecoder(dst *yamlValue[scenario.Version]) decoder {
	return scalarDecoder(dst, parseVersion, func() *jsonSchema {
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
