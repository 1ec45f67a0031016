package describe

import (
	"fmt"
	"regexp"
	"strings"
)

// detectVersion returns the Kafka version to simulate, given the brokers' guessed software version
// and the finalized metadata.version. why explains how the version was determined.
func detectVersion(software string, metadata int16) (version, why string) {
	release := releaseOfMetadataVersion(metadata)
	metadataNote := ""
	if metadata > 0 {
		metadataNote = fmt.Sprintf("; metadata.version is %d (Kafka %s)", metadata, release)
	}
	if found := regexp.MustCompile(`v(\d+\.\d+)`).FindStringSubmatch(software); found != nil {
		version, why = nearestModelledVersion(found[1])
		if why == "" {
			why = "inferred from the brokers' API versions"
			if software != "v"+version {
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
	return "4.3", "a guess: the version could not be detected"
}

// nearestModelledVersion returns the modelled Kafka version closest to release, and a remark if the
// two differ.
func nearestModelledVersion(release string) (version, remark string) {
	switch release {
	case "4.0", "4.1", "4.2", "4.3":
		return release, ""
	}
	if strings.HasPrefix(release, "4.") {
		return "4.3", "the cluster runs " + release + ", which is not modelled; this is the nearest supported version"
	}
	return "4.0", "the cluster runs " + release + ", which is not modelled; this is the nearest supported version"
}

// releaseOfMetadataVersion returns the Kafka release that introduced a level of metadata.version
// (server-common/.../MetadataVersion.java).
func releaseOfMetadataVersion(level int16) string {
	switch {
	case level <= 0:
		return ""
	case level < 22:
		return "3.x"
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
