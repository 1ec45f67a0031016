package replay

import (
	"bytes"
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// explainYears explains, for each group of metrics, one incident of the kind that contributes most.
func (r *Replayer) explainYears(ctx context.Context, q Request, width int) ([]byte, error) {
	groups, err := q.yearlyMetricGroups()
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	var missing [][]string
	for _, group := range groups {
		metric := explain.LargestMetric(r.Set, group)
		if metric == "" {
			missing = append(missing, group)
			continue
		}
		log, cause, err := r.study.RecordIncident(ctx, metric)
		switch {
		case err != nil:
			return nil, err
		case log == nil:
			missing = append(missing, group)
			continue
		}
		if err := writeIncidentExplanation(&text, log, cause, metric, width); err != nil {
			return nil, err
		}
	}
	writeMissingMetrics(&text, missing, 0, r.Set)
	return text.Bytes(), nil
}

// firstIncidentLog returns the event log of the first incident that explainYears describes, or nil.
func (r *Replayer) firstIncidentLog(ctx context.Context, q Request) (first *eventlog.Log, err error) {
	groups, err := q.yearlyMetricGroups()
	for _, group := range groups {
		if metric := explain.LargestMetric(r.Set, group); metric != "" {
			if first, _, err = r.study.RecordIncident(ctx, metric); first != nil || err != nil {
				break
			}
		}
	}
	return first, err
}

// yearlyMetricGroups returns the requested groups of metrics, or the loss metrics if q names none.
func (q Request) yearlyMetricGroups() ([][]string, error) {
	groups, err := q.metricGroups()
	if err == nil && len(groups) == 0 {
		groups = [][]string{explain.LossMetrics()}
	}
	return groups, err
}

func writeIncidentExplanation(text *bytes.Buffer, log *eventlog.Log, cause models.Cause, metric string, width int) error {
	fmt.Fprintf(text, "\n%s, most of it where %s:\none of %s such incidents a run\n", metric, cause.Description, result.FormatNumber(cause.Frequency))
	explanation, found := explain.Explain(log, metric)
	if !found {
		_, err := fmt.Fprintln(text, "Nothing of the kind happened in it: that takes more hours, or more luck.")
		return err
	}
	return explain.Write(text, &explanation, width)
}
