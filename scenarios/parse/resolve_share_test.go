package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func shareScenario(clusterKeys, groupKeys string) string {
	return "scenario: s\nduration: 1 min\ncluster: {brokers: 3, " + clusterKeys +
		"}\ntopics: [{name: t, partitions: 2, replication_factor: 3}]\n" +
		"consumers: [{group: g, topics: [t], members: 4, processing: {time: 1 ms}, " + groupKeys + "}]\n"
}

func TestShareGroupSettingsOverrideTheClusters(t *testing.T) {
	const cluster, group = "config: {group.share.record.lock.duration.ms: 20000, " +
		"group.share.delivery.count.limit: 3}", "config: {share.delivery.count.limit: 7, " +
		"share.session.timeout.ms: 50000}"
	c := mustParse(t, shareScenario(cluster, "protocol: share, "+group)).Groups[0].Config
	if c.Share.LockDuration != 20*time.Second || c.Share.DeliveryLimit != 7 || c.Share.MaxRecordLocks != 2000 ||
		c.SessionTimeout != 50*time.Second {
		t.Errorf("the group has %+v", c)
	}
	for protocol, differs := range map[string]bool{"protocol: share, ": true, "protocol: eager, ": false} {
		with := mustParse(t, shareScenario(cluster, protocol+group))
		without := mustParse(t, shareScenario("", protocol))
		if (with.SHA256 != without.SHA256) != differs {
			t.Errorf("with %sthe share settings change the hash: %v", protocol, !differs)
		}
	}
}

func TestShareGroupProblems(t *testing.T) {
	messages := golden.NewMessages(t)
	const fails = "consumers.g.processing.failures={share: 1 %, lasts: forever}"
	for _, c := range []struct {
		flags  []string
		caveat diag.Kind // "" if an error is expected
	}{
		{[]string{"cluster.kafka=4.1"}, ""},
		{[]string{"cluster.kafka=4.2", "consumers.g.config.share.delivery.count.limit=3"}, ""},
		{[]string{"consumers.g.members=201"}, ""},
		{[]string{"consumers.g.client=franz-go", "consumers.g.protocol=share"}, ""},
		{[]string{"consumers.g.client=franz-go"}, diag.ImportCaveat},
		{[]string{"consumers.g.framework=streams"}, ""},
		{[]string{"consumers.g.commit=before_processing"}, ""},
		{[]string{"consumers.g.config.share.record.lock.duration.ms=5000"}, ""},
		{[]string{"cluster.config.group.share.record.lock.duration.ms=5000"}, ""},
		{[]string{"consumers.g.config.share.auto.offset.reset=none"}, ""},
		{[]string{"cluster.config.share.coordinator.state.topic.replication.factor=4"}, ""},
		{[]string{"faults=[{at: 1 s, kind: rolling_restart, target: members of g, protocol: consumer}]"}, ""},
		{[]string{"consumers.g.config.session.timeout.ms=1000"}, diag.ImportCaveat},
		{[]string{"consumers.g.config.share.acquire.mode=fast"}, "setting_ignored"},
		{[]string{"cluster.config.share.coordinator.threads=4"}, diag.ImportCaveat},
		{[]string{fails, "consumers.g.config.share.acknowledgement.mode=implicit"}, diag.ImportCaveat},
		{[]string{fails, "consumers.g.processing.retries={after: [1 s], then: skip}"}, diag.ImportCaveat},
	} {
		spec, problems := parseWithFiles(shareScenario("", "protocol: share"), nil,
			mustParseOverrides(t, c.flags...)...)
		switch name := strings.Join(c.flags, " "); {
		case c.caveat == "":
			checkProblems(t, messages, name, problems)
		case len(problems) > 0:
			t.Errorf("%s: %v", name, problems)
		default:
			checkWarning(t, messages, name, caveatsOf(spec), c.caveat)
		}
	}
}
