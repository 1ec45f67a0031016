package image

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Programs is a set of the client programs that `make kafka-image` adds besides the Java clients.
type Programs uint8

// The programs in harness/clients/pythonclient, harness/clients/goclient and harness/clients/nodeclient.
const (
	PythonProgram Programs = 1 << iota
	GoProgram
	NodeProgram
	// librdkafkaOnlyProgram is PythonProgram as earlier releases of kafkasim built it. It has the
	// same command, reads the same plans and writes the same journals.
	librdkafkaOnlyProgram
)

// CanRun reports whether the set has the program of a library, or the library needs none.
func (p Programs) CanRun(library scenario.Client) bool {
	releases := LibraryReleases(library)
	return len(releases) == 0 || p&releases[0].Program != 0 ||
		(library == scenario.Librdkafka && p&librdkafkaOnlyProgram != 0)
}

// Command returns the command that runs a single program in its container. It takes the path of a
// plan file as one more argument.
func (p Programs) Command() []string {
	return map[Programs][]string{
		PythonProgram: {"/opt/python/run", "-m", "main"},
		GoProgram:     {"/opt/goclient"},
		NodeProgram:   {"/opt/node/run", "/opt/node/main.js"},
	}[p]
}

// programsFromLabels returns the programs whose build scripts have labelled an image.
func programsFromLabels(labels map[string]string) (found Programs) {
	for program, label := range map[Programs]string{
		PythonProgram:         "kafkasim.python",
		GoProgram:             "kafkasim.go",
		NodeProgram:           "kafkasim.node",
		librdkafkaOnlyProgram: "kafkasim.librdkafka",
	} {
		if labels[label] != "" {
			found |= program
		}
	}
	return found
}

// A LibraryRelease is a release of a client library that one of the Programs runs.
type LibraryRelease struct {
	Library scenario.Client
	Version kafkaconfig.LibraryVersion
	Program Programs
	Codecs  []string // values of compression.type that work without further packages; nil if all do

	// The release stands in for the versions in [from, before), which have the same defaults. The
	// newest release has no upper bound.
	from, before kafkaconfig.LibraryVersion
}

// LibraryReleases returns the releases of a library in the image, oldest first. There are none of the
// Java client, which has the version of the image, and of franz-go, which is part of kafkasim.
func LibraryReleases(library scenario.Client) []LibraryRelease {
	type version = kafkaconfig.LibraryVersion
	gzipOnly := []string{"none", "gzip"}
	return slices.DeleteFunc([]LibraryRelease{
		{scenario.Librdkafka, version{2, 15}, PythonProgram, nil, version{1, 7}, version{}},
		{scenario.Sarama, version{1, 62}, GoProgram, nil, version{1, 60}, version{}},
		{scenario.KafkaGo, version{0, 4, 51}, GoProgram, nil, version{0, 4, 50}, version{}},
		{scenario.KafkaJS, version{2, 2, 4}, NodeProgram, gzipOnly, version{2, 2}, version{}},
		{scenario.KafkaPython, version{2, 0, 2}, PythonProgram, gzipOnly, version{2}, version{2, 1}},
		{scenario.KafkaPython, version{2, 3, 3}, PythonProgram, gzipOnly, version{2, 2}, version{3}},
		{scenario.KafkaPython, version{3, 0, 13}, PythonProgram, gzipOnly, version{3}, version{}},
		{scenario.AIOKafka, version{0, 15}, PythonProgram, gzipOnly, version{0, 14}, version{}},
	}, func(r LibraryRelease) bool { return r.Library != library })
}

// FindLibraryRelease returns the release that runs in place of a version of a library. The zero
// version selects the newest release.
func FindLibraryRelease(library scenario.Client, version kafkaconfig.LibraryVersion) (LibraryRelease, bool) {
	for _, r := range LibraryReleases(library) {
		if !version.IsBefore(r.from) && (r.before == kafkaconfig.LibraryVersion{} || version.IsBefore(r.before)) {
			return r, true
		}
	}
	return LibraryRelease{}, false
}
