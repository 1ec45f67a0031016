package parse

import (
	"slices"
	"strings"
	"testing"
)

func TestPathsFollowForwardingGroupsAndFailovers(t *testing.T) {
	const setup = `
scenario: paths
duration: 1 min
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: in, cluster: east, partitions: 1, replication_factor: 3}
  - {name: in, cluster: west, partitions: 1, replication_factor: 3}
  - {name: out, cluster: east, partitions: 1, replication_factor: 3}
  - {name: out, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: relay, topic: in, cluster: east, rate: 1/s, record_size: 1 KB}]
consumers:
`
	const (
		direct = "  - {group: audit, cluster: east, topics: [in], members: 1, processing: 1 ms}\n"
		settle = "  - {group: settle, cluster: east, topics: [in], members: 1, processing: 1 ms, " +
			"forward: {topic: out, cluster: east}}\n"
		mirror = "  - {group: mm2, cluster: east, topics: [out], members: 1, processing: 1 ms, " +
			"forward: {topic: out, cluster: west}}\n"
		sink  = "  - {group: sink, cluster: east, topics: [out], members: 1, processing: 1 ms}\n"
		moves = "faults: [{at: 30 s, kind: group_switch, target: members of sink}]\n"
	)
	for name, c := range map[string]struct {
		rest string
		want []string
	}{
		"a direct consumer has no path": {direct, nil},
		"an unread output ends a path":  {direct + settle, []string{"relay, east:in, settle, east:out"}},
		"each final group has a path": {settle + mirror + sink, []string{
			"relay, east:in, settle, east:out, mm2, west:out", "relay, east:in, settle, east:out, sink",
		}},
		"a failover joins the mirror to the path": {settle + mirror + sink + moves, []string{
			"relay, east:in, settle, east:out, mm2, west:out, failover of sink, sink",
		}},
		"a switch without a mirror stays in its cluster": {settle + sink + moves, []string{
			"relay, east:in, settle, east:out, failover of sink, sink",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			spec, problems := Scenario("paths.yaml", []byte(setup+c.rest), Options{})
			if spec == nil {
				t.Fatal(problems)
			}
			var got []string
			for _, path := range spec.Paths() {
				var names []string
				for _, step := range path.Steps {
					names = append(names, spec.StepName(step))
				}
				got = append(got, strings.Join(names, ", "))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("the paths are %q, want %q", got, c.want)
			}
		})
	}
}
