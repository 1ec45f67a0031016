package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// HardwareProfile parses a hardware profile: a map of parameters and an optional calibration record,
// which is returned verbatim. The file either sets every parameter, or inherits the missing ones
// from the shipped profile named by its profile key. If there are problems, they are returned in
// file order and the profile is nil.
func HardwareProfile(
	name string,
	source []byte,
) (h *scenario.Hardware, calibration string, problems []scenario.Problem) {
	r := newParser(name, Options{}, "")
	root := loadYAML(r, source, position{})
	if root == nil {
		return nil, "", r.sortedProblems()
	}
	if root.Kind != mapNode {
		r.errorf(root.Position, "the profile is %s; it must be a map of hardware parameters, such as cores: 4",
			scenariotree.Describe(root))
		return nil, "", r.sortedProblems()
	}
	base := new(scenario.Hardware)
	parameters := &node{Kind: mapNode, Position: root.Position}
	for _, e := range root.Entries {
		switch {
		case e.Key == scenario.CalibrationNotesKey && e.Value.Kind == scalarNode:
			calibration = e.Value.Text
		case e.Key == "profile" && e.Value.Kind == scalarNode:
			base = r.lookupBaseProfile(e.Value)
		default:
			parameters.Entries = append(parameters.Entries, e)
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
	h, found := scenario.HardwareByName(n.Text)
	if !found {
		r.errorf(n.Position, "profile: unknown profile %s; %s",
			quantity.Quote(n.Text), didYouMean(n.Text, scenario.HardwareNames, "profiles"))
		return new(scenario.Hardware)
	}
	return h
}

// checkProfileComplete reports each required parameter that is missing from a profile without a
// base profile.
func (r *parser) checkProfileComplete(parameters *node) {
	for _, name := range []string{
		"cores", "speed", "network", "rtt_same_rack", "rtt_cross_rack", "disk_write", "disk_read", "disk_seek", "fsync",
		"cpu_per_mb",
		"cpu_per_request", "cpu_idle", "wakeup", "client_delay", "replica_delay", "metadata_apply", "page_cache",
		"recovery_rate", "clean_load",
	} {
		if parameters.Use(name) == nil {
			r.errorf(
				parameters.Position,
				"%s is missing in the profile; add it, or inherit it from a built-in profile, "+
					"such as profile: container", name,
			)
		}
	}
}
