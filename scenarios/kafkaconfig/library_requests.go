package kafkaconfig

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// An Incompatibility describes the releases of a client library that send a request version which
// Kafka 4 has removed. KIP-896 removed Produce v0 to v2, Fetch v0 to v3, ListOffsets v0, OffsetCommit
// v0 and v1, and OffsetFetch v0.
type Incompatibility struct {
	library ClientLibrary
	FixedIn LibraryVersion
	Problem string // a clause about the releases before FixedIn
	// IsForGroups is set if producers work, and IsAvoidable if the application's code can prevent the problem.
	IsForGroups, IsAvoidable bool
	IsOnlyIn400              bool // Kafka 4.0.1 restored the request version (KAFKA-19444)
	IsForSCRAM               bool // other SASL mechanisms work
}

// incompatibilities holds the table. For each library, the oldest releases come first.
var incompatibilities = buildIncompatibilities()

func buildIncompatibilities() []Incompatibility {
	const oldFormat = "it writes and reads only the old record format, with Produce v2 and Fetch v3 or earlier"
	type version = LibraryVersion
	return []Incompatibility{
		// The page "Compatibility" of Kafka's documentation.
		{library: Java, FixedIn: version{2, 1}, Problem: "Kafka lists it as not compatible"},
		// rdkafka_feature.c of 0.9.5, the last release before 0.11.0.
		{library: Librdkafka, FixedIn: version{0, 11}, Problem: oldFormat},
		// Tested on Kafka 4.3.1: 1.7.0 fails, and 1.8.2 works.
		{
			library: Librdkafka, FixedIn: version{1, 8}, IsForGroups: true,
			Problem: "a group without committed offsets cannot look up the first offset, and reads nothing",
		},
		// Pull request 4895 of librdkafka. Tested on Kafka 4.3.1 with 2.3.0 and 2.6.1.
		{library: Librdkafka, FixedIn: version{2, 6, 1}, IsForSCRAM: true, Problem: "it cannot log in with SCRAM"},
		// CHANGELOG.md, 1.27.1: the default of Config.Version became 1.0.0.
		{
			library: Sarama, FixedIn: version{1, 27, 1}, IsAvoidable: true,
			Problem: "it uses the old record format unless Config.Version is set to 0.11 or later",
		},
		// constructRequest in offset_manager.go of 1.40.1 and 1.41.0.
		{
			library: Sarama, FixedIn: version{1, 41}, IsForGroups: true,
			Problem: "its groups commit with OffsetCommit v1, unless Consumer.Offsets.Retention or an instance " +
				"ID is set",
		},
		// Issue 1378 of segmentio/kafka-go, and the release notes of 0.4.48.
		{
			library:     KafkaGo,
			FixedIn:     version{0, 4, 48},
			IsForGroups: true,
			IsOnlyIn400: true,
			Problem:     "its groups join with JoinGroup v1",
		},
		// CHANGELOG.md, 1.4.0 and 1.5.0-beta.0.
		{
			library:     KafkaJS,
			FixedIn:     version{1, 4},
			IsAvoidable: true,
			Problem:     "it uses the old record format unless allowExperimentalV011 is set",
		},
		{library: KafkaJS, FixedIn: version{1, 5}, IsForGroups: true, Problem: "its consumers send ListOffsets v0"},
		// kafka/producer/sender.py and kafka/consumer/fetcher.py of 1.3.5 and 1.4.0.
		{library: KafkaPython, FixedIn: version{1, 4}, Problem: oldFormat},
		// CHANGES.rst, 0.5.0.
		{library: AIOKafka, FixedIn: version{0, 5}, Problem: oldFormat},
	}
}

// Incompatibilities returns the reasons why Kafka 4 rejects a client of the library, oldest first. isBefore
// reports whether the client is older than a release. isKafka40 includes those that only Kafka 4.0.0 has.
func (l ClientLibrary) Incompatibilities(isBefore func(release LibraryVersion) bool, isKafka40 bool) []Incompatibility {
	return slices.DeleteFunc(slices.Clone(incompatibilities), func(row Incompatibility) bool {
		return row.library != l || !isBefore(row.FixedIn) || (row.IsOnlyIn400 && !isKafka40)
	})
}

// IsCertain reports whether the problem affects every producer, or with isGroup, every consumer group.
func (row *Incompatibility) IsCertain(isGroup bool) bool {
	return !row.IsAvoidable && !row.IsOnlyIn400 && (!row.IsForGroups || isGroup)
}

// BrokerVersionSetting returns the name of the setting with which an application selects the request
// versions of a Kafka release, or "" if the library always negotiates them.
func (l ClientLibrary) BrokerVersionSetting() string {
	return map[ClientLibrary]string{Sarama: "Version", KafkaPython: "api_version", AIOKafka: "api_version"}[l]
}

var oldRecordFormatRegex = regex.Lazy(`^\D*0\D+(8|9|10)(\D|$)`)

// shortVersionRegex matches (0, 11), which Python orders before the (0, 11, 0) that kafka-python's consumer needs.
var shortVersionRegex = regex.Lazy(`^\D*0\D+11\D*$`)

// FindOldRecordFormat returns the BrokerVersionSetting among settings if it names a release before 0.11,
// as in V0_10_2_0 or (0, 10). The library then uses the old record format, which Kafka 4 rejects.
func (c *ClientCatalog) FindOldRecordFormat(settings []Setting) (s Setting, found bool) {
	s, found = FindSetting(settings, c.Library.BrokerVersionSetting())
	isTooShort := c.Library == KafkaPython && c.Scope == ConsumerScope && c.Version.IsBefore(LibraryVersion{2, 1}) &&
		shortVersionRegex().MatchString(s.Value)
	return s, found && (isTooShort || oldRecordFormatRegex().MatchString(s.Value))
}
