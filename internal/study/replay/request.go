package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// An ExplainRequest selects the metrics to explain, and the run to explain or trace.
type ExplainRequest struct {
	MetricNames string // comma-separated metrics to explain, from --explain; empty if only a trace is requested
	RunNumber   int    // run to replay, counted from 1; 0 selects the run of each subject
}

// These special values of ExplainRequest.MetricNames select several metrics at once.
const (
	// SelectWorstMetrics selects the most severe kind of record loss, the most severe kind of
	// duplicate, and the longest write stall.
	SelectWorstMetrics = "first"
	selectAllMetrics   = "all"
)

// Validate returns an error if q names a metric that cannot be explained.
func (q ExplainRequest) Validate() error {
	_, err := q.metricGroups()
	return err
}

// metricGroups parses q.MetricNames into groups of related metrics, such as all kinds of record
// loss. Only the first non-zero metric of each group is explained.
func (q ExplainRequest) metricGroups() ([][]string, error) {
	switch q.MetricNames {
	case "":
		return nil, nil
	case SelectWorstMetrics:
		return [][]string{
			explain.WindowMetrics, explain.LossMetrics, explain.DuplicateMetrics, {metricname.ProduceStall},
		}, nil
	}

	groupsByWord := map[string][][]string{
		selectAllMetrics: slices.Collect(slices.Chunk(explain.ExplainableMetrics, 1)),
		"loss":           {explain.LossMetrics},
		"duplicate":      {explain.DuplicateMetrics},
		"requests":       {explain.UnansweredRequestMetrics},
		"stall":          {{metricname.ProduceStall}},
		"lag":            {{metricname.LagTime}},

		explain.AutoscalerPseudoMetric: nil, // It is not a metric; explainScaling handles it.
	}

	var groups [][]string
	for word := range strings.SplitSeq(q.MetricNames, ",") {
		named, isKnown := groupsByWord[word]
		i := slices.IndexFunc(
			explain.ExplainableMetrics,
			func(m string) bool { return m == word || m == "records."+word },
		)
		switch {
		case isKnown:
			groups = append(groups, named...)
		case i >= 0:
			groups = append(groups, []string{explain.ExplainableMetrics[i]})
		default:
			return nil, fmt.Errorf("--explain=%s is not recognized; use all, loss, duplicate, stall, lag, requests, "+
				"autoscaler or one of %s", word, strings.Join(explain.ExplainableMetrics, ", "))
		}
	}
	return groups, nil
}

// selectSubjects returns, for each requested group of related metrics, the subject of the first metric that
// occurs in a result. It also returns the groups that do not occur. By default, the causes come first, because
// the report's summary names them.
func (q ExplainRequest) selectSubjects(
	spec *scenario.Spec,
	set *result.Set,
) (found []result.Subject, missing [][]string) {
	// Without --explain, its default chooses the run to trace.
	q.MetricNames = cmp.Or(q.MetricNames, SelectWorstMetrics)
	groups, _ := q.metricGroups()

	causes := explain.Subjects(spec, set)
	for i := range causes {
		if q.MetricNames == SelectWorstMetrics && (i == 0 || causes[i].Objective >= 0) &&
			!hasSubject(found, causes[i].Metric) {
			found = append(found, causes[i])
		}
	}

	for _, group := range groups {
		subject, occurs := firstSubject(spec, set, group, causes)
		if !occurs {
			missing = append(missing, group)
		} else if !hasSubject(found, subject.Metric) {
			found = append(found, subject)
		}
	}
	return found, missing
}

// firstSubject returns the subject of the first of some metrics that occurs. It prefers the group or topic of a cause.
func firstSubject(
	spec *scenario.Spec,
	set *result.Set,
	metrics []string,
	causes []result.Subject,
) (result.Subject, bool) {
	for _, metric := range metrics {
		if cause, found := lists.Find(causes, isAbout(metric)); found {
			return cause, true
		}
		if subject, found := explain.SubjectOf(spec, set, metric); found {
			return subject, true
		}
	}
	return result.Subject{}, false
}

// isAbout returns a predicate for the subjects of a metric, with any labels.
func isAbout(metric string) func(result.Subject) bool {
	return func(s result.Subject) bool { return result.BaseName(s.Metric) == metric }
}

func hasSubject(subjects []result.Subject, metric string) bool {
	return slices.ContainsFunc(subjects, func(s result.Subject) bool { return s.Metric == metric })
}
