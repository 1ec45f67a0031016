package bounds

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
)

// SequencesByName returns the scenario of each loss under a name such as worst-2-acked or worst-2-acked-other-topic-t.
func SequencesByName(cases []result.WorstCase) map[string]string {
	texts := map[string]string{}
	for i := range cases {
		for _, w := range cases[i].Scopes() {
			suffix := ""
			if w.Topic != "" {
				suffix = "-topic-" + w.Topic
			}
			for m := range result.LossMeasureCount {
				name := fmt.Sprintf("worst-%d-%s", w.Faults, m)
				for loss := w.Loss(m); loss != nil && loss.Scenario != ""; loss = loss.Other {
					texts[name+suffix] = loss.Scenario
					name += "-other"
				}
			}
		}
	}
	return texts
}
