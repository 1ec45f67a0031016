// Package scraping records the state of a run over time: a Scraper as the metrics that Prometheus would have
// scraped, and a SceneRecorder as a scene for the replay. Neither affects the results.
//
// Both observe the groups through consumers.View while those are simulated. Afterwards they read the faults, the
// topology, the record streams, the log sizes, the incidents with their impacts on each partition, the
// truncations, the degraded periods and the outcomes of producers. A Scraper also gets the intervals of steady
// broker load from package results. They own what they record. Outside themselves, they make the effects log
// keep those impacts, and move the topology's time cursor to the start of the run. Many series of a Scraper are
// computed when they are read, so they keep the stages of the run in memory.
//
//   - scrape.go, scrape_partitions.go and scrape_groups.go: the metrics of nodes, partitions and groups.
//   - partition_history.go: the leader, the ISR and the stalls of a partition over time.
//   - playback*.go: the tracks of nodes, partitions, groups, producers and losses in a scene.
package scraping

import (
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that a Scraper or a SceneRecorder reads.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Cleaners    *cleaners.Stage
	Disks       *disks.Stage
	Effects     *effects.Log
	Incidents   *incidents.Stage
	Degradation *degradation.Stage
	Producers   *producers.Stage
}
