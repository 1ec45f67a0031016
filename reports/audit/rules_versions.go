package audit

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/dependency"
	"github.com/kafkasim/kafkasim/scenarios/draft"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ClientVersionRule names the findings about a client library that cannot talk to the cluster.
const ClientVersionRule = "client-version"

// An incompatibility describes the releases of a client library that send a request version which
// Kafka 4 has removed. KIP-896 removed Produce v0 to v2, Fetch v0 to v3, ListOffsets v0, OffsetCommit
// v0 and v1, and OffsetFetch v0.
type incompatibility struct {
	library kafkaconfig.ClientLibrary
	fixedIn kafkaconfig.LibraryVersion
	problem string // a clause about the releases before fixedIn
	// isForGroups is set if producers work, and isAvoidable if the application's code can prevent the problem.
	isForGroups, isAvoidable bool
	isOnlyIn400              bool // Kafka 4.0.1 restored the request version (KAFKA-19444)
}

// incompatibilities returns the table. For each library, the oldest releases come first.
func incompatibilities() []incompatibility {
	const oldFormat = "it writes and reads only the old record format, with Produce v2 and Fetch v3 or earlier"
	type version = kafkaconfig.LibraryVersion
	return []incompatibility{
		// The page "Compatibility" of Kafka's documentation.
		{library: scenario.Java, fixedIn: version{2, 1}, problem: "Kafka lists it as not compatible"},
		// rdkafka_feature.c of 0.9.5, the last release before 0.11.0.
		{library: scenario.Librdkafka, fixedIn: version{0, 11}, problem: oldFormat},
		// CHANGELOG.md, 1.27.1: the default of Config.Version became 1.0.0.
		{
			library: scenario.Sarama, fixedIn: version{1, 27, 1}, isAvoidable: true,
			problem: "it uses the old record format unless Config.Version is set to 0.11 or later",
		},
		// constructRequest in offset_manager.go of 1.40.1 and 1.41.0.
		{
			library: scenario.Sarama, fixedIn: version{1, 41}, isForGroups: true,
			problem: "its groups commit with OffsetCommit v1, unless Consumer.Offsets.Retention or an instance ID is set",
		},
		// Issue 1378 of segmentio/kafka-go, and the release notes of 0.4.48.
		{library: scenario.KafkaGo, fixedIn: version{0, 4, 48}, isForGroups: true, isOnlyIn400: true, problem: "its groups join with JoinGroup v1"},
		// CHANGELOG.md, 1.4.0 and 1.5.0-beta.0.
		{library: scenario.KafkaJS, fixedIn: version{1, 4}, isAvoidable: true, problem: "it uses the old record format unless allowExperimentalV011 is set"},
		{library: scenario.KafkaJS, fixedIn: version{1, 5}, isForGroups: true, problem: "its consumers send ListOffsets v0"},
		// kafka/producer/sender.py and kafka/consumer/fetcher.py of 1.3.5 and 1.4.0.
		{library: scenario.KafkaPython, fixedIn: version{1, 4}, problem: oldFormat},
		// CHANGES.rst, 0.5.0.
		{library: scenario.AIOKafka, fixedIn: version{0, 5}, problem: oldFormat},
	}
}

// checkClientVersions finds client libraries that cannot talk to Kafka 4. A range of versions counts
// only if all of them are too old.
func (in *inspector) checkClientVersions() {
	for _, d := range in.dependencies() {
		rows := slices.DeleteFunc(incompatibilities(), func(row incompatibility) bool {
			return row.library != d.Library || !d.Versions.IsBefore(row.fixedIn) || row.isOnlyIn400 && in.cluster.Version != scenario.V40
		})
		if len(rows) > 0 && (d.Doubt == "" || len(d.Producers)+len(d.Groups) > 0) {
			in.addIncompatibility(&d, rows)
		}
	}
}

// dependencies returns the libraries in the dependency files, or without such files, those whose version
// the scenario gives.
func (in *inspector) dependencies() []draft.Dependency {
	if len(in.Dependencies) > 0 {
		return in.Dependencies
	}
	var all []draft.Dependency
	find := func(library scenario.Client, version kafkaconfig.LibraryVersion) *draft.Dependency {
		c := dependency.Client{Library: library, Versions: dependency.Exactly(version)}
		i := slices.IndexFunc(all, func(d draft.Dependency) bool { return d.Client == c })
		if i < 0 {
			i, all = len(all), append(all, draft.Dependency{Client: c})
		}
		return &all[i]
	}
	for i := range in.Spec.Producers {
		d := find(in.Spec.Producers[i].Client, in.Spec.Producers[i].ClientVersion)
		d.Producers = append(d.Producers, in.Spec.Producers[i].Name)
	}
	for i := range in.Spec.Groups {
		d := find(in.Spec.Groups[i].Client, in.Spec.Groups[i].ClientVersion)
		d.Groups = append(d.Groups, in.Spec.Groups[i].Name)
	}
	return slices.DeleteFunc(all, func(d draft.Dependency) bool { return d.Versions.Min == kafkaconfig.LibraryVersion{} })
}

// isVersionKnown reports whether the files, the cluster or an override give the version of Kafka.
func (in *inspector) isVersionKnown() bool {
	path := in.cluster.OverridePath() + ".kafka"
	return !in.IsVersionAssumed || slices.ContainsFunc(in.Spec.Overrides, func(o scenario.Override) bool { return o.Path == path })
}

// addIncompatibility adds the finding for the rows that apply to a dependency. It is critical only if
// the application is certain to be affected.
func (in *inspector) addIncompatibility(d *draft.Dependency, rows []incompatibility) {
	library := d.Library.DisplayName()
	row, name := rows[0], "The dependency on "+library+" "+d.Versions.String()
	isCertain := func(row incompatibility) bool {
		return d.Doubt == "" && !row.isAvoidable && !row.isOnlyIn400 && (!row.isForGroups || len(d.Groups) > 0)
	}
	if i := slices.IndexFunc(rows, isCertain); i >= 0 {
		row = rows[i]
	}
	f := Finding{
		Severity: Warning, Rule: ClientVersionRule, statement: name + " may not work with Kafka 4",
		File: d.File, Line: d.Line, Subjects: slices.Compact(slices.Concat(d.Producers, d.Groups)),
		Evidence: fmt.Sprintf("Kafka 4 removed old request versions (KIP-896). Before version %s of the client, %s.", row.fixedIn, row.problem),
		Fix:      fmt.Sprintf("Upgrade %s to %s or later.", library, rows[len(rows)-1].fixedIn),
	}
	switch {
	case in.cluster.Version.IsBefore(scenario.V40):
		f.Severity, f.statement = Info, name+" must be upgraded before the cluster moves to Kafka 4"
	case !in.isVersionKnown():
		f.Evidence += " The files do not give the cluster's version."
		if isCertain(row) {
			in.undecided = append(in.undecided, fmt.Sprintf("The version of Kafka is a guess, and %s %s does not work with Kafka 4. "+
				"Supply it with --set %s.kafka=VERSION.", library, d.Versions, in.cluster.OverridePath()))
		}
	case isCertain(row):
		f.Severity, f.statement = Critical, name+" does not work with Kafka "+in.cluster.Version.String()
	case row.isOnlyIn400:
		f.Evidence += " Only Kafka 4.0.0 rejects it."
	}
	if d.VersionSource != d.Location {
		f.Evidence += " The version comes from " + d.VersionSource.String() + "."
	}
	f.Title, f.Subjects = f.title(), append([]string{}, f.Subjects...)
	in.findings = append(in.findings, f)
}
