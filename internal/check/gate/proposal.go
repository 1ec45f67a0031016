package gate

import (
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Review holds what `kafkasim check --guarantees` would find in the cluster and clients of a proposed scenario.
type Review struct {
	guarantee.Diff

	UnsafeTopics []string // a message for each failure of a new topic or of __consumer_offsets
	Overloads    []string // a message for each limit that the load newly exceeds, or exceeds further
}

// ReviewProposal checks a scenario as if another were its baseline.
func ReviewProposal(today, proposed *scenario.Spec) Review {
	entry := NewEntry("", today, nil, nil)
	from := &scenarioNode{baselineEntry: &entry, spec: today, guaranteeSetup: newSetup(today)}
	to := &scenarioNode{spec: proposed, guaranteeSetup: newSetup(proposed)}
	linkScenariosWhere([]*scenarioNode{from}, []*scenarioNode{to}, func(_, _ *scenarioNode) bool { return true })

	link := to.links[0]
	link.compare()
	return Review{
		Diff:         link.guaranteeDiff,
		UnsafeTopics: failureMessages(findUnsafeTopics(to)),
		Overloads:    failureMessages(findOverloads(to)),
	}
}

func failureMessages(findings []Finding) (messages []string) {
	for _, f := range findings {
		if f.Severity == SeverityFailure {
			messages = append(messages, f.Message)
		}
	}
	return messages
}
