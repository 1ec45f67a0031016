package alerts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
)

func TestRealProblemWithoutFaultIsNotFalseAlarm(t *testing.T) {
	t.Parallel()
	const scenario = `scenario: trouble
duration: 10 min
cluster: {brokers: 3, hardware: {profile: m7g.large, disk: %s}}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {retention.ms: %d}}]
producers: [{name: p, topic: t, rate: %s, record_size: 100 KB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: %s}, config: {max.poll.records: 10}}]
objectives: ["alert(Down) < 1 h", "alert(Disk) < 1 h", "alert(Lag) < 1 h"]
`
	rules := mustReadRules(t, `groups: [{name: g, rules: [
  {alert: Watchdog, expr: vector(1)},
  {alert: Down, expr: 'up{job="kafka"} == 0'},
  {alert: Disk, expr: 'free < 0.5'},
  {record: free, expr: kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes},
  {alert: Lag, expr: 'kafka_consumergroup_lag_sum > 1000'}]}]`)
	const full, week = "a disk filled up and stopped its broker", 604800000
	const crash = "faults: [{at: 10 s, kind: consumer_crash, target: members of g, duration: 5 s}]\n"
	for name, c := range map[string]struct {
		text string
		want map[string]string // expected problem description by rule name; only these rules and Watchdog may fire
	}{
		"healthy":          {fmt.Sprintf(scenario, "100 GB", 60000, "1 MB/s", "1 ms"), map[string]string{}},
		"full disk":        {fmt.Sprintf(scenario, "400 MB", week, "1 MB/s", "1 ms"), map[string]string{"Down": full, "Disk": full}},
		"with a fault too": {fmt.Sprintf(scenario, "400 MB", week, "1 MB/s", "1 ms") + crash, map[string]string{"Down": full, "Disk": full}},
		"filling disk":     {fmt.Sprintf(scenario, "900 MB", week, "1 MB/s", "1 ms"), map[string]string{"Disk": "a disk was filling up"}},
		"slow consumer":    {fmt.Sprintf(scenario, "100 GB", 3600000, "1 MB/s", "200 ms"), map[string]string{"Lag": "group g fell behind"}},
	} {
		x := simulateWithRules(t, c.text, "flow", rules, nil)
		got := map[string]string{}
		for _, a := range result.MergeAlertsByName(x.set.Alerts) {
			if (a.False > 0) != (a.Rule == "Watchdog") || a.RunsWithFaultDetected() > 0 {
				t.Errorf("%s: got %+v, want Watchdog as the only false alarm, and no detection", name, a)
			}
			if _, trouble, found := strings.Cut(a.DescribeProblemsWithoutFault(), " where "); found {
				got[a.Rule] = trouble
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
		for _, o := range objectives.Evaluate(x.set, x.spec) {
			if o.Verdict == result.Pass || o.Verdict == result.Inconclusive || strings.Contains(o.Words, "false alarm") {
				t.Errorf("%s: got %+v, want neither credit nor a false alarm", name, o)
			}
		}
		var out strings.Builder
		if err := render.WriteTerminal(&out, x.set, render.TerminalOptions{}); err != nil {
			t.Fatal(err)
		}
		_, summary, _ := strings.Cut(out.String(), "\nDetails\n")
		if text := strings.Join(strings.Fields(summary), " "); strings.Count(text, "fires without any injected fault") != len(c.want) {
			t.Errorf("%s: want a sentence for each of %v, got\n%s", name, c.want, &out)
		}
	}
}

func TestAlertOnOverloadedBrokersIsNotFalseAlarm(t *testing.T) {
	t.Parallel()
	run := simulateIncidentScrapes(t)
	spec := *run.Spec
	spec.Faults = nil
	run.Spec, run.HasOverloadedBroker = &spec, true
	all, err := mustReadRules(t, `groups: [{name: g, rules: [{alert: ISR, expr: sum(kafka_cluster_partition_underreplicated) > 0}]}]`).Evaluate(t.Context(), run)
	if err != nil {
		t.Fatal(err)
	}
	if a := &all[0]; a.False > 0 || !strings.HasSuffix(a.DescribeProblemsWithoutFault(), "brokers were overloaded") {
		t.Errorf("got %+v, want a report of the overload", a)
	}
}
