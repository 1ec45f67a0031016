package describe

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

var softwareVersionPattern = regex.Lazy(`v(\d+\.\d+)`)

// detectVersion returns the Kafka version to simulate, given the brokers' guessed software version
// and the finalized metadata.version. why explains how the version was determined.
func detectVersion(software string, metadata int16) (version scenario.Version, why string) {
	release := releaseOfMetadataVersion(metadata)
	metadataNote := ""
	if metadata > 0 {
		metadataNote = fmt.Sprintf("; metadata.version is %d (Kafka %s)", metadata, release)
	}
	if found := softwareVersionPattern().FindStringSubmatch(software); found != nil {
		version, why = nearestModelledVersion(found[1])
		if why == "" {
			why = "inferred from the brokers' API versions"
			if software != "v"+version.String() {
				why += ", " + sanitizeLine(software)
			}
		}
		return version, why + metadataNote
	}
	if metadata > 0 {
		version, why = nearestModelledVersion(release)
		if why == "" {
			why = "inferred from metadata.version"
		}
		return version, why + metadataNote
	}
	return scenario.V43, "guess: the version could not be detected"
}

var releaseBefore4Pattern = regex.Lazy(`^[0-3]\.`)

// nearestModelledVersion returns the modelled Kafka version closest to release, and a remark if the
// two differ.
func nearestModelledVersion(release string) (version scenario.Version, remark string) {
	if i := slices.IndexFunc(scenario.Versions,
		func(v scenario.Version) bool { return v.String() == release }); i >= 0 {
		return scenario.Versions[i], ""
	}
	version = scenario.V43
	if releaseBefore4Pattern().MatchString(release) {
		version = scenario.V37
	}
	return version, "the cluster runs " + release + ", which is not modelled; this is the nearest supported version"
}

// zooKeeperSession returns the ZooKeeper session timeout in milliseconds, or "" if the cluster uses KRaft.
// Brokers hide zookeeper.connect on some services, but only KRaft clusters have a metadata.version or a quorum.
func (c *Cluster) zooKeeperSession() string {
	version, _ := detectVersion(c.SoftwareVersion, c.MetadataVersion)
	if c.MetadataVersion > 0 || c.QuorumVoterIDs != nil || !version.IsKafka3() {
		return ""
	}
	for i := range c.Brokers {
		for _, s := range c.Brokers[i].Settings {
			if s.Name == kafkaconfig.ZooKeeperSessionSetting && !s.Sensitive {
				return sanitizeLine(s.Value)
			}
		}
	}
	return kafkaconfig.DefaultZooKeeperSessionMillis
}

// releaseOfMetadataVersion returns the Kafka release that introduced a level of metadata.version
// (server-common/.../MetadataVersion.java).
func releaseOfMetadataVersion(level int16) string {
	switch {
	case level <= 0:
		return ""
	case level < 15:
		return "3.6 or earlier"
	case level < 20:
		return "3.7"
	case level == 20:
		return "3.8"
	case level == 21:
		return "3.9"
	case level < 26:
		return "4.0"
	case level < 28:
		return "4.1"
	case level < 30:
		return "4.2"
	case level == 30:
		return "4.3"
	default:
		return "4.4 or later"
	}
}
