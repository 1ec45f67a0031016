package describe

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var softwareVersionPattern = regex.Lazy(`v(\d+\.\d+)`)

// detectVersion returns the Kafka version for the scenario, given the brokers' guessed software version
// and the finalized metadata.version. why explains how the version was determined.
func detectVersion(software string, metadata int16) (version, why string) {
	release := releaseOfMetadataVersion(metadata)
	metadataNote := ""
	if metadata > 0 {
		metadataNote = fmt.Sprintf("; metadata.version is %d (Kafka %s)", metadata, release)
	}
	if found := softwareVersionPattern().FindStringSubmatch(software); found != nil {
		version, why = nearestSupportedVersion(found[1])
		if why == "" {
			why = "inferred from the brokers' API versions"
			if software != "v"+version {
				why += ", " + sanitizeLine(software)
			}
		}
		return version, why + metadataNote
	}
	if metadata > 0 {
		version, why = nearestSupportedVersion(release)
		return version, cmp.Or(why, "inferred from metadata.version") + metadataNote
	}
	return scenario.V43.String(), "guess: the version could not be detected"
}

var (
	releaseBefore4Pattern = regex.Lazy(`^[0-3]\.`)
	release4Pattern       = regex.Lazy(`^4\.\d+`)
)

// nearestSupportedVersion returns the supported Kafka version closest to release, and a remark if the
// two differ. Scenarios accept every 4.x release, and warn about those that are not modelled.
func nearestSupportedVersion(release string) (version, remark string) {
	if number := release4Pattern().FindString(release); number != "" {
		return number, ""
	}
	if slices.ContainsFunc(scenario.Versions, func(v scenario.Version) bool { return v.String() == release }) {
		return release, ""
	}
	version = scenario.V43.String()
	if releaseBefore4Pattern().MatchString(release) {
		version = scenario.V37.String()
	}
	return version, "the cluster runs " + release + ", which is not modelled; this is the nearest supported version"
}

// zooKeeperSession returns the ZooKeeper session timeout in milliseconds, or "" if the cluster uses KRaft.
// Brokers hide zookeeper.connect on some services, but only KRaft clusters have a metadata.version or a quorum.
func (c *Cluster) zooKeeperSession() string {
	version, _ := detectVersion(c.SoftwareVersion, c.MetadataVersion)
	if c.MetadataVersion > 0 || c.QuorumVoterIDs != nil || !releaseBefore4Pattern().MatchString(version) {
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
