package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ParseHardware reads a machine profile, a file like those of this package: a map
// of figures, and perhaps the calibration that they come from, which is returned
// as it is written. The file gives every figure, or names under profile a shipped
// one to take the others from. Problems are in the order of the file; then there
// is no profile.
func ParseHardware(name string, source []byte) (h *scenario.Hardware, calibration string, problems []scenario.Problem) {
	r := &reader{file: name}
	root := loadYAML(r, source, place{})
	if root == nil {
		return nil, "", r.sorted()
	}
	if root.kind != mapNode {
		r.problem(root.at, "the profile is %s; it must be a map of a machine's figures, as in cores: 4", root.noun())
		return nil, "", r.sorted()
	}
	base := new(scenario.Hardware)
	figures := &node{kind: mapNode, at: root.at}
	for _, e := range root.entries {
		switch {
		case e.key == scenario.CalibrationKey && e.value.kind == scalarNode:
			calibration = e.value.text
		case e.key == "profile" && e.value.kind == scalarNode:
			base = r.namedProfile(e.value)
		default:
			figures.entries = append(figures.entries, e)
		}
	}
	var settings value[[]scenario.Setting]
	settingsForm(&settings).read(r, "the profile", figures)
	if len(r.problems) == 0 && base.Name == "" {
		r.wholeProfile(figures)
	}
	if len(r.problems) == 0 {
		h, problems = scenario.DecodeHardware(base, settings.is)
		r.adopt(root, problems)
	}
	if len(r.problems) > 0 {
		return nil, "", r.sorted()
	}
	h.Name = strings.TrimSuffix(name[strings.LastIndexByte(name, '/')+1:], ".yaml")
	return h, calibration, nil
}

// namedProfile is the shipped profile that a file builds on.
func (r *reader) namedProfile(n *node) *scenario.Hardware {
	h, found := scenario.HardwareByName(n.text)
	if !found {
		r.problem(n.at, "profile: there is no profile %s; %s", quantity.Quote(n.text), didYouMean(n.text, scenario.HardwareNames(), "profiles"))
		return new(scenario.Hardware)
	}
	return h
}

// wholeProfile reports the figures that a profile lacks which builds on no other.
func (r *reader) wholeProfile(figures *node) {
	for _, name := range []string{
		"cores", "speed", "network", "rtt_same_rack", "rtt_cross_rack", "disk_write", "disk_read", "disk_seek", "fsync", "cpu_per_mb",
		"cpu_per_request", "cpu_idle", "wakeup", "client_delay", "replica_delay", "metadata_apply", "page_cache", "recovery_rate", "clean_load",
	} {
		if figures.get(name) == nil {
			r.problem(figures.at, "%s is missing in the profile; add it, or a shipped profile to take it from, as in profile: container", name)
		}
	}
}
