package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestShorthandsEqualTheirLongForms(t *testing.T) {
	t.Parallel()
	const fault = "faults=[{at: 1 s, target: members of readers, kind: "
	for _, c := range []struct{ short, long []string }{
		{[]string{"duration=1h30m"}, []string{"duration=90 min"}},
		{[]string{"consumers.readers.processing=12ms"}, []string{"consumers.readers.processing.time=12 ms"}},
		{
			[]string{"consumers.readers.processing=1ms", "consumers.readers.processing.threads=4"},
			[]string{"consumers.readers.processing.threads=4"},
		},
		{[]string{"consumers.readers.topics=[my*]"}, nil},
		{[]string{"consumers.readers.topics=[my-*]"}, []string{"consumers.readers.topics=[my-events]"}},
		{
			[]string{
				"topics.1={name: my.log, partitions: 1, replicas: 1}", "cluster.config.default.replication.factor=3",
			},
			nil,
		},
		{[]string{"topics.0.replicas=2"}, []string{"topics.0.replication_factor=2"}},
		{[]string{fault + "consumer_stuck}]"}, []string{fault + "consumer_hang}]"}},
	} {
		if mustParse(t, smallScenario, c.short...).SHA256 != mustParse(t, smallScenario, c.long...).SHA256 {
			t.Errorf("%q differs from %q", c.short, c.long)
		}
	}
}

func TestErrorsShowTheExactCorrection(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, override := range []string{
		"producers.app.rate=day.csv",
		"consumers.readers.config=application.yml",
		"consumers.readers.topics=[svc-*]",
		"consumers.readers.replicas=3",
		"cluster.replicas=3",
	} {
		checkProblems(t, messages, override, mustReject(t, smallScenario, override))
	}
}
