package image

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestVersionSelectsReleaseWithSameDefaults(t *testing.T) {
	t.Parallel()
	type version = kafkaconfig.LibraryVersion
	for requested, want := range map[version]version{
		{}: {3, 0, 13}, {4, 1}: {3, 0, 13}, {2, 2}: {2, 3, 3}, {2, 0, 6}: {2, 0, 2},
		{2, 1, 5}: {}, {1, 4, 7}: {},
	} {
		got, found := FindLibraryRelease(scenario.KafkaPython, requested)
		if got.Version != want || found != (want != version{}) {
			t.Errorf("kafka-python %v runs as %v (found: %v), want %v", requested, got.Version, found, want)
		}
	}
}
