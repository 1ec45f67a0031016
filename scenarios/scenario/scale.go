package scenario

// maxEntriesOfSmallScenario is the most topics, producers or groups that the flow model treats one by one. Each
// distinct topic needs a few CPU seconds of samples, so this many already take a minute or two.
const maxEntriesOfSmallScenario = 40

// IsLarge reports whether the scenario has so many topics, producers or groups that the flow model lets similar ones
// share their samples (docs/days.md).
func (s *Spec) IsLarge() bool {
	return max(len(s.Topics), len(s.Producers), len(s.Groups)) > maxEntriesOfSmallScenario
}

// DefaultRuns is the number of runs of a scenario that does not set it, unless AffordableRuns is lower.
const DefaultRuns = 20

// HasExpensiveFlowRuns reports whether the scenario is so large that each run of the flow model takes a CPU second or
// more, and hundreds of megabytes.
func (s *Spec) HasExpensiveFlowRuns() bool { return s.AffordableRuns() < DefaultRuns }

// AffordableRuns returns how many of the default runs the flow model simulates in about 20 CPU seconds. It depends
// only on the size of the scenario.
func (s *Spec) AffordableRuns() int {
	const (
		minRuns            = 6      // the fewest that decide an objective on a maximum
		partitionsPerEntry = 10     // this many partitions cost about as much as a topic, a producer or a group
		entriesInAllRuns   = 40_000 // an entry takes about 0.5 ms per run
	)
	if !s.IsLarge() || s.NeedsYearlyModel() {
		return DefaultRuns
	}
	partitions := 0
	for i := range s.Topics {
		partitions += s.Topics[i].Partitions
	}
	entries := len(s.Topics) + len(s.Producers) + len(s.Groups) + partitions/partitionsPerEntry
	return min(DefaultRuns, max(minRuns, entriesInAllRuns/entries))
}
