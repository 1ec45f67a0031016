package environment

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
)

// profilesOf returns the profiles in a list such as "dev, test". It returns none for other expressions.
func profilesOf(expression string) []string {
	if strings.ContainsAny(expression, "!&(") {
		return nil
	}
	return strings.FieldsFunc(strings.ToLower(expression), func(c rune) bool {
		return c == ',' || c == '|' || c == ' '
	})
}

// labelProfile returns the label of a profile. One whose name shows nothing is a variant of production.
func labelProfile(name, file string) label {
	l := labelName(name, file, false)
	switch {
	case l.hasStage:
	case configfile.IsNonProductionProfile(name):
		return laptopLabel(file)
	default:
		l.qualify(file, stage.Words(name))
	}
	return l
}

// findProfiles returns the labels of the profiles with Kafka settings. A profile without a stage counts only if
// production does not activate it, and if it may change a finding.
func findProfiles(applications []inventory.Application) (labels []label) {
	isKnown := map[string]bool{"default": true}
	add := func(all []inventory.Property, isWanted func(l *label, setting string) bool) {
		for _, p := range all {
			for _, name := range profilesOf(p.Profile) {
				if isKnown[name] || !isKafkaSetting(p) {
					continue
				}
				if l := labelProfile(name, p.File); isWanted(&l, p.Name) {
					labels = append(labels, l)
					isKnown[name] = true
				}
			}
		}
	}
	for i := range applications {
		all := applications[i].Properties
		add(all, func(l *label, _ string) bool { return l.kind != Production })
		_, skipped := configfile.SelectProfile(all, "")
		add(skipped, func(l *label, setting string) bool { return l.hasStage || mayChangeFinding(setting) })
	}
	return labels
}

func mayChangeFinding(setting string) bool {
	return clue.ContainsAny(strings.ToLower(setting), "acks", "idempot", "retries", "replica", "commit", "offset.store")
}

// applyProfiles activates an environment's profiles in an application. Production keeps the profiles that the
// application activates itself, except those that are named after another stage.
func applyProfiles(environment *label, a *inventory.Application) {
	var active []string
	isForeign := map[string]bool{}
	isUsual := true
	for _, p := range a.Properties {
		if _, isKnown := isForeign[p.Profile]; isKnown {
			continue
		}
		names := profilesOf(p.Profile)
		isForeign[p.Profile] = len(names) > 0
		for _, name := range names {
			l := labelProfile(name, p.File)
			if environment.includes(&l) {
				active = append(active, name)
				isUsual = isUsual && isStage(name) && l.kind == Production
			}
			isForeign[p.Profile] = isForeign[p.Profile] && labelName(name, p.File, false).kind != Production
		}
	}
	if !isUsual {
		a.Properties, _ = configfile.SelectProfile(a.Properties, strings.Join(active, ","))
		return
	}
	if len(isForeign) == 1 && !isForeign[a.Properties[0].Profile] {
		return
	}
	own := without(a.Properties, func(p inventory.Property) bool {
		return isForeign[p.Profile]
	})
	effective, skipped := configfile.SelectProfile(own, "")
	// A profile with a simple name is another environment. The others stay, so that their settings can be reported.
	a.Properties = append(effective, slices.DeleteFunc(skipped, func(p inventory.Property) bool {
		return len(profilesOf(p.Profile)) > 0
	})...)
}
