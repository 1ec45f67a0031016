package scenariotree

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// oldestKRaftMinor is the minor version of the first 3.x release in which KRaft was
// production-ready (see the 3.3 release notes).
const oldestKRaftMinor = 3

var kafkaVersionRegex = regex.Lazy(`^(\d)\.(\d+)([.-].+)?$`)

// ParseVersion returns the modelled Kafka version for a version string. Versions 3.3 to 3.6 map to
// 3.7, and later 4.x releases to the newest. Suffixes are accepted, as in 4.1.2, 4.1-IV1 and 4.1.x.kraft.
func ParseVersion(text string) (scenario.Version, error) {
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

// IsLaterRelease reports whether a valid version string has a higher minor version than v.
func IsLaterRelease(text string, v scenario.Version) bool {
	given, _ := strconv.Atoi(kafkaVersionRegex().FindStringSubmatch(strings.TrimSpace(text))[2])
	_, modelled := v.Numbers()
	return given > modelled
}

// DeclaresKafka3 reports whether the kafka key of a cluster names a 3.x version.
func DeclaresKafka3(cluster *yamltree.Node) bool {
	v, err := ParseVersion(cluster.Use("kafka").TrimmedText())
	return err == nil && v.IsKafka3()
}
