package scenario

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// Version is a Kafka release line.
type Version int8

// Kafka release lines whose behaviour differs in the models (docs/kafka.md 0.1).
const (
	V37 Version = iota - 3
	V38
	V39
	_ // 0 is not a version
	V40
	V41
	V42
	V43
)

// lastMinorOf3 is the minor number of the last release line before 4.0.
const lastMinorOf3 = 9

// Numbers returns the major and minor number of v.
func (v Version) Numbers() (major, minor int) {
	if v.IsKafka3() {
		return 3, lastMinorOf3 - int(V39-v)
	}
	return 4, int(v - V40)
}

// String returns v as in "3.9".
func (v Version) String() string {
	major, minor := v.Numbers()
	return fmt.Sprintf("%d.%d", major, minor)
}

// IsBefore reports whether v is older than other.
func (v Version) IsBefore(other Version) bool { return v < other }

// IsKafka3 reports whether v is one of the 3.x release lines, which share the rules in docs/kafka.md 0.2.
func (v Version) IsKafka3() bool { return v >= V37 && v <= V39 }

// JavaClientVersion returns the version of a Java client without client_version. It is the one that
// is released with the brokers. All 4.x clients have the same defaults, so they count as the newest.
func (v Version) JavaClientVersion() kafkaconfig.LibraryVersion {
	if !v.IsKafka3() {
		return kafkaconfig.LibraryVersion{}
	}
	major, minor := v.Numbers()
	return kafkaconfig.LibraryVersion{major, minor}
}

// Versions lists the modelled release lines, oldest first.
var Versions = []Version{V37, V38, V39, V40, V41, V42, V43}

// SessionTimeoutSetting returns the name of the setting that determines Config.SessionTimeout.
func (c *Cluster) SessionTimeoutSetting() string {
	if c.HasZooKeeperSession {
		return kafkaconfig.ZooKeeperSessionSetting
	}
	return kafkaconfig.BrokerSessionSetting
}
