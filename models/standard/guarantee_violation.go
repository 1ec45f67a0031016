package standard

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// DescribeGuaranteeViolation returns a message if the results show lost acknowledged records although the
// settings guarantee no loss under the scenario's faults. Otherwise it returns "".
func DescribeGuaranteeViolation(spec *scenario.Spec, set *result.Set) string {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		lost, found := set.Metric(metricname.RecordsLostAcked + metricname.OfProducer(p.Name))
		guaranteed := !slices.ContainsFunc(p.TopicIndexes(), func(t int) bool {
			return !guarantee.PreservesAcked(spec, p, t)
		})
		if found && lost.Mean > 0 && guaranteed {
			return fmt.Sprintf("%s acknowledged records are lost per run, although the settings guarantee no loss",
				format.Number(lost.Mean))
		}
	}
	return ""
}
