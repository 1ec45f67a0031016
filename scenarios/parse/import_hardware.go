package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// HardwareProfile parses a hardware profile: a map of parameters and an optional calibration record,
// which is returned verbatim. The file either sets every parameter, or inherits the missing ones
// from the shipped profile named by its profile key. If there are problems, they are returned in
// file order and the profile is nil.
func HardwareProfile(name string, source []byte) (h *scenario.Hardware, calibration string, problems []scenario.Problem) {
	r := &parser{fileName: name}
	root := loadYAML(r, source, position{})
	if root == nil {
		return nil, "", r.sortedProblems()
	}
	if root.kind != mapNode {
		r.errorf(root.pos, "the profile is %s; it must be a map of hardware parameters, such as cores: 4", root.describe())
		return nil, "", r.sortedProblems()
	}
	base := new(scenario.Hardware)
	parameters := &node{kind: mapNode, pos: root.pos}
	for _, e := range root.entries {
		switch {
		case e.key == scenario.CalibrationNotesKey && e.value.kind == scalarNode:
			calibration = e.value.text
		case e.key == "profile" && e.value.kind == scalarNode:
			base = r.lookupBaseProfile(e.value)
		default:
			parameters.entries = append(parameters.entries, e)
		}
	}
	var settings yamlValue[[]scenario.Setting]
	settingsDecoder(&settings).decode(r, "the profile", parameters)
	if len(r.problems) == 0 && base.Name == "" {
		r.checkProfileComplete(parameters)
	}
	if len(r.problems) == 0 {
		h, problems = scenario.DecodeHardware(base, settings.val)
		r.addProblems(root, problems)
	}
	if len(r.problems) > 0 {
		return nil, "", r.sortedProblems()
	}
	h.Name = strings.TrimSuffix(name[strings.LastIndexByte(name, '/')+1:], ".yaml")
	return h, calibration, nil
}

// lookupBaseProfile returns the shipped profile that n names. It reports a problem if there is
// none.
func (r *parser) lookupBaseProfile(n *node) *scenario.Hardware {
	h, found := scenario.HardwareByName(n.text)
	if !found {
		r.errorf(n.pos, "profile: unknown profile %s; %s", quantity.Quote(n.text), didYouMean(n.text, scenario.HardwareNames(), "profiles"))
		return new(scenario.Hardware)
	}
	return h
}

// checkProfileComplete reports each required parameter that is missing from a profile without a
// base profile.
func (r *parser) checkProfileComplete(parameters *node) {
	for _, name := range []string{
		"cores", "speed", "network", "rtt_same_rack", "rtt_cross_rack", "disk_write", "disk_read", "disk_seek", "fsync", "cpu_per_mb",
		"cpu_per_request", "cpu_idle", "wakeup", "client_delay", "replica_delay", "metadata_apply", "page_cache", "recovery_rate", "clean_load",
	} {
		if parameters.get(name) == nil {
			r.errorf(parameters.pos, "%s is missing in the profile; add it, or inherit it from a built-in profile, such as profile: container", name)
		}
	}
}
