package render

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// guaranteeSection lists each guarantee of the Kafka configuration, such as no duplicates, with the settings that
// determine it. Those that the configuration does not give come first.
func guaranteeSection(set *result.Set) Section {
	var met, unmet BulletList
	for i := range set.Guarantees {
		g := &set.Guarantees[i]
		text := format.Capitalize(
			g.Words,
		) + " (" + g.DescribeSettings() + "). This applies to " + g.DescribeScope() + "."
		if _, holds := g.Summary(set.About.RackNoun()); holds {
			met = append(met, Bullet{Text: text})
		} else {
			unmet = append(unmet, Bullet{text, StyleWarning})
		}
	}
	return foldedSection("guarantees", "Guarantees of the settings", append(unmet, met...))
}
