package parse

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestInitialLogsWarnAndSelectTheModel(t *testing.T) {
	const grow, crash = "kind: add_brokers, count: 1", "kind: broker_crash, target: broker 1, duration: 5 s"
	for _, c := range []struct {
		cluster, config, fault, warning string
		needsFlowModel                  bool
	}{
		{"", "", grow, "the logs start empty", false},
		{"", "", "kind: disk_loss, target: broker 1, duration: 5 s", "the logs start empty", false},
		{"operator: {replace_after: 2 s}", "", crash, "the logs start empty", false},
		{"", "", crash, "", false},
		{"", "retention.ms: 10000", grow, "", false},
		{"logs: empty", "", grow, "", false},
		{"logs: full", "", grow, "", true},
		{"logs: full", "", crash, "", false},
		{"logs: full", "retention.ms: -1", grow, "unlimited retention", true},
	} {
		text := fmt.Sprintf(`scenario: logs
duration: 1 min
cluster: {brokers: 3, %s}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {%s}}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KB}]
faults: [{at: 20 s, %s}]
`, c.cluster, c.config, c.fault)
		spec, problems := Scenario("logs.yaml", []byte(text), Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		warned := slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, c.warning) })
		if warned != (c.warning != "") || (len(spec.UnsupportedBy(scenario.BatchModel)) > 0) != c.needsFlowModel {
			t.Errorf("%+v: warnings %v, unsupported %v", c, spec.Warnings, spec.Unsupported)
		}
	}
}
