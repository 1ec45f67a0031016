package measure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// headStartPerContainer is how much earlier the clients start for each process of a library with its
// own setting names. Containers start one after another, and each takes up to this long on two busy cores.
const headStartPerContainer = 600 * time.Millisecond

// libraryHeadStart returns the time that the containers of those libraries need to start.
func libraryHeadStart(spec *scenario.Spec) (total time.Duration) {
	for i := range spec.Producers {
		if spec.Producers[i].Client.HasOwnNames() {
			total += headStartPerContainer
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Client.HasOwnNames() {
			total += time.Duration(g.Members) * headStartPerContainer
		}
	}
	return total
}

// runsInProgram reports whether an image.Program other than the Java one runs the library.
func runsInProgram(library scenario.Client) bool { return len(image.LibraryReleases(library)) > 0 }

// unsupportedLibraryReasons describes each use of a library that its client program cannot run.
func unsupportedLibraryReasons(spec *scenario.Spec) (reasons []string) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; runsInProgram(p.Client) {
			if reason := unsupportedProducerReason(p); reason != "" {
				reasons = append(reasons, "producer "+p.Name+" "+reason)
			}
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; runsInProgram(g.Client) {
			if reason := cmp.Or(unsupportedGroupReason(g), unreadableCodecReason(spec, g)); reason != "" {
				reasons = append(reasons, "group "+g.Name+" "+reason)
			}
		}
	}
	return reasons
}

func unsupportedProducerReason(p *scenario.Producer) string {
	_, found := image.FindLibraryRelease(p.Client, p.ClientVersion)
	codec, isCompressed := kafkaconfig.FindSetting(p.Settings, "compression.type")
	switch {
	case !found:
		return describeMissingVersion(p.Client, p.ClientVersion)
	case p.Config.Transactional:
		return describeMissingFeature(p.Client, "transactions", "remove them")
	case p.Partitioner != scenario.DefaultPartitioner:
		return describeMissingFeature(p.Client, "its own partitioner", "remove it")
	case isCompressed && !image.HasCodec(p.Client, p.ClientVersion, codec.Value):
		return describeMissingFeature(p.Client, codec.Value+" compression", "use gzip")
	}
	return ""
}

func unsupportedGroupReason(g *scenario.Group) string {
	release, found := image.FindLibraryRelease(g.Client, g.ClientVersion)
	switch {
	case !found:
		return describeMissingVersion(g.Client, g.ClientVersion)
	case g.Writer != nil:
		return describeMissingFeature(g.Client, "an output topic", "remove forward")
	case g.Processing.Threads > 1 && release.Program != image.PythonProgram:
		return describeMissingFeature(g.Client, "several threads", "remove processing.threads")
	case g.Config.MaxPollRecords > 1 && release.Program != image.PythonProgram:
		return describeMissingFeature(g.Client, "a batch size", "remove processing.batch")
	case g.Delivery == scenario.AtMostOnce && g.Client == scenario.Sarama: // Its Commit does not report a failure.
		return describeMissingFeature(g.Client, "delivery: at_most_once", "use commit: before_processing")
	}
	return ""
}

// unreadableCodecReason describes a codec of the group's input that its library lacks. It would consume nothing.
func unreadableCodecReason(spec *scenario.Spec, g *scenario.Group) string {
	writers := slices.Clone(spec.Producers)
	for i := range spec.Groups {
		if w := spec.Groups[i].Writer; w != nil {
			writers = append(writers, *w)
		}
	}
	isRead := func(topic int) bool { return slices.Contains(g.Topics, topic) }
	for i := range writers {
		p := &writers[i]
		codec, isSet := kafkaconfig.FindSetting(p.Settings, "compression.type")
		if isSet && slices.ContainsFunc(p.TopicIndexes(), isRead) &&
			!image.HasCodec(g.Client, g.ClientVersion, codec.Value) {
			return describeMissingFeature(g.Client, "input with "+codec.Value+" compression", "use gzip in "+p.Name)
		}
	}
	return ""
}

func describeMissingFeature(library scenario.Client, feature, correction string) string {
	return fmt.Sprintf("has %s, which the harness does not run with %s; %s or write client: java",
		feature, library.Name(), correction)
}

func describeMissingVersion(library scenario.Client, version kafkaconfig.LibraryVersion) string {
	var installed []string
	for _, r := range image.LibraryReleases(library) {
		installed = append(installed, r.Version.String())
	}
	return fmt.Sprintf(
		"uses %s %s, and the harness has no release that is known to behave like it; set client_version to %s",
		library.Name(), version, strings.Join(installed, " or "),
	)
}
