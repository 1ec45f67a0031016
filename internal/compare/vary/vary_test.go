package vary

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestSplitValuesRespectsBracketsAndQuotes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for text, want := range map[string][]string{
		"1, 2,all":                      {"1", "2", "all"},
		"{a: 1, b: [2, 3]},{a: 2}":      {"{a: 1, b: [2, 3]}", "{a: 2}"},
		`"one, two",three`:              {`"one, two"`, "three"},
		"the day's peak, the day's end": {"the day's peak", "the day's end"},
		`{name: "}", b: 1},2`:           {`{name: "}", b: 1}`, "2"},
	} {
		if got, err := SplitValues(text); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"1,,2", "", "{a: 1, 2"} {
		if _, err := SplitValues(text); err == nil {
			t.Errorf("%s: no error", text)
		} else {
			messages.Check(t, text, err.Error())
		}
	}
}

func TestLongValuesGetShortNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ values, want []string }{
		{[]string{"1", "all"}, []string{"1", "all"}},
		{
			[]string{"{kind: keda, max: 100, lag_threshold: 500}", "{kind: keda, max: 100, lag_threshold: 50}"},
			[]string{"lag_threshold: 500", "lag_threshold: 50"},
		},
		{
			[]string{
				"{kind: keda, lag_threshold: 500}",
				"{kind: target_tracking, target: 1500/s}",
				"{kind: keda, lag_threshold: 500}",
			},
			[]string{"keda", "target_tracking", "keda"},
		},
		{[]string{strings.Repeat("a", 30), strings.Repeat("b", 30)}, []string{"value 1", "value 2"}},
	} {
		if got := ShortValueNames(c.values); !slices.Equal(got, c.want) {
			t.Errorf("%q are called %q, want %q", c.values, got, c.want)
		}
	}
}

func TestOptionNamesAreDistinctAndHaveNoCommas(t *testing.T) {
	t.Parallel()
	keys := []string{"topics.a.replication_factor", "topics.b.replication_factor", "consumers.g.autoscaler.max"}
	got := VariantNames(keys, [][]string{{"2", "3", "8"}})[0]
	want := "a.RF=2 with b.RF=3 and autoscaler.max=8"
	if got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOptionsAreReadAsOverrides(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"six: {cluster.brokers: 6, cluster.hardware.disk: 3900 GiB}": {"cluster.brokers=6", "cluster.hardware.disk=3900 GiB"},
		"six:\n  cluster.brokers: 6\n":                               {"cluster.brokers=6"},
		"six: {cluster: {brokers: 6, config: {num.io.threads: 4}}}":  {"cluster.brokers=6", "cluster.config.num.io.threads=4"},
		"six: {consumers.g.autoscaler: {kind: fixed, min: 6}}":       {"consumers.g.autoscaler={kind: fixed, min: 6}"},
		`six: {objectives: ['max(lag.time{group=g}) < 1 s'], a.b: 'all'}`: {
			`objectives=["max(lag.time{group=g}) < 1 s"]`, "a.b=all",
		},
	} {
		got, err := ParseOptions([]string{text})
		if err != nil || len(got) != 2 || got[0].Label != Today || got[1].Label != "six" ||
			!slices.Equal(got[1].Overrides, want) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestInvalidOptionsAreRejectedWithoutTheirValues(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, flags := range [][]string{
		{"password=hunter2"},
		{"a: {password: hunter2"},
		{"a: hunter2"},
		{"a: {}"},
		{"a: {password=hunter2}"},
		{"today: {seed: 2}"},
		{"a: {seed: 2}", "a: {seed: 3}"},
	} {
		if _, err := ParseOptions(flags); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v", flags, err)
		} else {
			messages.Check(t, strings.Join(flags, " "), err.Error())
		}
	}
}
