package batch

import "testing"

// TestCrashSkipsRecordsOnlyIfCommittedBeforeProcessing kills a consumer in the middle of a poll
// (docs/kafka.md C.3). A group that commits after processing handles every record, some of them
// twice. A group that commits before processing skips records. franz-go commits on a timer, so its
// commits can fall in the middle of a poll.
func TestCrashSkipsRecordsOnlyIfCommittedBeforeProcessing(t *testing.T) {
	for commit, wantsSkips := range map[string]bool{
		"after_processing": false, "after_each_poll": false, "before_processing": true,
	} {
		s := testScenario{
			topicsYAML: threePartitionTopic,
			duration:   "20 s",
			producersYAML: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, " +
				"config: {acks: all}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 2, protocol: cooperative, " +
				"processing: {time: 5 ms}, client: franz-go, commit: " + commit +
				", config: {session.timeout.ms: 6000, auto.commit.interval.ms: 100, max.poll.records: 100}}\n",
			faultsYAML: "  - {at: 5 s, kind: consumer_crash, target: member 1 of g}\n",
		}.newRunner(t)
		skipped := 0.0
		duplicated := 0.0
		for i := range 10 {
			o := s.run(i)
			skipped += o.metricValue("records.lost.skipped")
			duplicated += o.metricValue("records.duplicated.consumed")
		}
		if (skipped > 0) != wantsSkips {
			t.Errorf("commit %s: %g records skipped", commit, skipped)
		}
		if !wantsSkips && duplicated == 0 {
			t.Errorf("commit %s: nothing was processed twice", commit)
		}
	}
}
