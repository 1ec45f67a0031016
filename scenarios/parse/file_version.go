package parse

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// oldestKRaft is the first release of 3.x in which clusters without ZooKeeper were ready for
// production (the release notes of 3.3).
const oldestKRaft = 3

// parseVersion finds whose rules a version of Kafka has, of 3.x those of 4.0. People and clouds write more than
// the release line: 4.1.2, 4.1-IV1, 4.1.x.kraft.
func parseVersion(text string) (scenario.Version, error) {
	found := regexp.MustCompile(`^(\d)\.(\d+)([.-].+)?$`).FindStringSubmatch(strings.TrimSpace(text))
	if found == nil {
		return 0, errors.New(`is not a version of Kafka; write it as in "4.3"`)
	}
	major := found[1]
	n, err := strconv.Atoi(found[2])
	switch {
	case err != nil || major == "3" && n > 9:
		return 0, errors.New(`is not a version of Kafka; write it as in "4.3"`)
	case major == "4" && n <= int(scenario.V43-scenario.V40):
		return scenario.V40 + scenario.Version(n), nil
	case major == "3" && n >= oldestKRaft:
		return scenario.V40, nil
	case major < "4":
		return 0, fmt.Errorf(`is older than 3.%d, from which on clusters run without ZooKeeper; write kafka: "4.0" for the nearest rules`, oldestKRaft)
	}
	return 0, errors.New("is not known; write one of 4.0, 4.1, 4.2, 4.3")
}

func versionForm(dst *value[scenario.Version]) form {
	return scalar(dst, parseVersion, func() *schema {
		return &schema{OneOf: []*schema{
			{Type: "string", Enum: []string{"3.3", "3.4", "3.5", "3.6", "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3"}},
			{Type: "number", Minimum: float(3.3), Maximum: float(4.3)},
		}}
	})
}

// metadataForm is a metadata.version, by its name or its level, and whether clusters have eligible
// leader replicas with it: from 4.1-IV0 on, which is level 26 (MetadataVersion.java,
// EligibleLeaderReplicasVersion.java).
func metadataForm(dst *value[bool]) form {
	return scalar(dst, func(text string) (bool, error) {
		if level, err := strconv.Atoi(text); err == nil {
			return level >= 26, nil
		}
		if !regexp.MustCompile(`^\d\.\d+([.-].+)?$`).MatchString(text) {
			return false, errors.New(`is not a metadata.version; write it as in "4.1-IV0"`)
		}
		return text >= "4.1", nil
	}, textForm(new(value[string])).schema)
}
