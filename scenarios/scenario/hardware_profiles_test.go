package scenario

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func TestValidateRejectsInvalidHardwareProfiles(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	h := *mustReadHardware("container")
	if problems := h.Validate(); len(problems) > 0 {
		t.Error(problems)
	}
	h.Wakeup.P99 = h.Wakeup.Median / 2
	checkOnlyProblem(t, messages, "a p99 below the median", h.Validate())
	h = *mustReadHardware("container")
	h.CPUPerMB = time.Hour
	if problems := h.Validate(); len(problems) != 1 || !strings.Contains(problems[0].Message, "cpu_per_mb") {
		t.Error(problems)
	}
}

func TestBuiltInHardwareProfilesSetAllRequiredFields(t *testing.T) {
	want := []string{
		"ci-runner", "container", "d2.xlarge-2016", "i3en.2xlarge", "m5.large-gp2", "m5.large-gp3", "m7g.xlarge",
	}
	if got := hardware.ProfileNames(); !slices.Equal(got, want) {
		t.Fatalf("profiles %v, want %v", got, want)
	}
	for _, name := range want {
		h, ok := HardwareByName(name)
		if !ok || h.Name != name {
			t.Errorf("%s: %v %v", name, h, ok)
			continue
		}
		// Every field of the hardware profile must be set, except those for which zero is a valid
		// value.
		if h.Cores < 1 || h.Speed == 0 || h.NetworkBase == 0 || h.NetworkBurst == 0 || h.RTTSameRack.Median == 0 ||
			h.RTTCrossRack.Median == 0 ||
			h.DiskWrite == 0 || h.DiskRead == 0 || h.DiskBurst == 0 || h.Fsync.Median == 0 || h.DiskSeek == 0 ||
			h.CPUPerMB == 0 ||
			h.CPUPerRequest == 0 || h.CPUIdle == 0 || h.Wakeup.Median == 0 || h.MetadataApply.Median == 0 ||
			h.PageCache == 0 || h.RecoveryRate == 0 || h.CleanLoad.Median == 0 {
			t.Errorf("%s lacks a figure: %+v", name, *h)
		}
	}
	if h, ok := HardwareByName("m5.large"); !ok || h.Name != "m5.large-gp3" {
		t.Errorf("m5.large is %v", h)
	}
	if _, ok := HardwareByName("m5.larg"); ok {
		t.Error("a profile that nobody ships was found")
	}
	h, _ := HardwareByName("m5.large-gp2")
	if h.NetworkBase != 93.75e6 || h.DiskBurst != 262.144e6 || h.DiskCredit != 30*time.Minute ||
		h.PageCache != 9*unit.GiB/2 ||
		h.Fsync != (Latency{1400 * time.Microsecond, 2700 * time.Microsecond}) {
		t.Errorf("m5.large-gp2 was not read as written: %+v", *h)
	}
	if a, b := mustReadHardware("container"), mustReadHardware("container"); a == b {
		t.Error("two callers got the same profile")
	}
	if got := hardwareSettingsFromYAML(nil); got != nil {
		t.Errorf("an empty profile has the settings %v", got)
	}
}

func TestInlineHardwareOverridesBaseProfile(t *testing.T) {
	base, _ := HardwareByName("i3en.2xlarge")
	h, problems := DecodeHardware(base,
		makeSettings("profile: i3en.2xlarge", "cores: 4", "disk_write: 400 MB/s", "network: 125 MB/s",
			"fsync: 0.2 ms", "rtt_same_rack: 1 ms", "rtt_same_rack_p99: 1.5 ms", "disk_shared: true"))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	want := *base
	want.Name = "i3en.2xlarge, changed"
	want.Cores = 4
	want.DiskShared = true
	want.DiskWrite = 400e6
	want.DiskBurst = 400e6
	want.NetworkBase = 125e6
	want.NetworkBurst = 125e6
	want.NetworkCredit = 0
	// The p99 is scaled with the median, keeping the base profile's ratio of 5.
	want.Fsync = Latency{200 * time.Microsecond, time.Millisecond}
	want.RTTSameRack = Latency{time.Millisecond, 1500 * time.Microsecond}
	if *h != want {
		t.Errorf("%+v\nwant %+v", *h, want)
	}
	if base.Cores != 8 {
		t.Error("the profile itself was changed")
	}
	if h, _ := DecodeHardware(nil, nil); *h != *mustReadHardware("container") {
		t.Errorf("nothing given: %+v, want container", *h)
	}
}

func TestInvalidInlineHardwareIsRejected(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, lines := range [][]string{
		{"core: 4"},
		{"cores: 4", "cores: 5"},
		{"cores: 0"},
		{"speed: fast"},
		{"disk_write: 0 B/s"},
		{"page_cache: 1 KiB"},
		{"rtt_same_rack: 2 min"},
		{"disk_burst: 10 MB/s"},
		{"network_burst: 2 GB/s"},
		{"fsync_p99: 0.1 ms"},
		{"clean_load_p99: 2 s"},
		{"clean_load: 61 min"},
		{"cpu_idle: 4"},
		{"cpu_idle: 1", "cpu_other: 3"},
	} {
		_, problems := DecodeHardware(nil, makeSettings(lines...))
		checkOnlyProblem(t, messages, strings.Join(lines, ", "), problems)
	}
}

// makeSettings builds settings from "name: value" strings, with line numbers starting at 1.
func makeSettings(lines ...string) []Setting {
	settings := make([]Setting, len(lines))
	for i, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		settings[i] = Setting{
			Name: name, Value: value, Line: i + 1, Column: 3, ValueLine: i + 1, ValueColumn: 5 + len(name),
		}
	}
	return settings
}

// checkOnlyProblem checks that there is exactly one problem, and compares it with the golden message of a case.
func checkOnlyProblem(t *testing.T, messages *golden.Messages, name string, problems []Problem) {
	t.Helper()
	if len(problems) != 1 {
		t.Errorf("%s: got %q, want one problem", name, problems)
		return
	}
	messages.Check(t, name, problems[0].Message)
}
