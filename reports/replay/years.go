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
	groups, err := q.yearGroups()
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	var missing [][]string
	for _, group := range groups {
		metric := explain.Dearest(r.Set, group)
		if metric == "" {
			missing = append(missing, group)
			continue
		}
		told, cause, err := r.study.Follow(ctx, metric)
		switch {
		case err != nil:
			return nil, err
		case told == nil:
			missing = append(missing, group)
			continue
		}
		if err := tellReplay(&text, told, cause, metric, width); err != nil {
			return nil, err
		}
	}
	tellMissing(&text, missing, 0, r.Set)
	return text.Bytes(), nil
}

// firstIncident returns the log of the first incident that explainYears describes, or nil.
func (r *Replayer) firstIncident(ctx context.Context, q Request) (first *eventlog.Story, err error) {
	groups, err := q.yearGroups()
	for _, group := range groups {
		if metric := explain.Dearest(r.Set, group); metric != "" {
			if first, _, err = r.study.Follow(ctx, metric); first != nil || err != nil {
				break
			}
		}
	}
	return first, err
}

// yearGroups returns the requested groups of metrics, or the losses if q names none.
func (q Request) yearGroups() ([][]string, error) {
	groups, err := q.subjects()
	if err == nil && len(groups) == 0 {
		groups = [][]string{explain.Losses()}
	}
	return groups, err
}

func tellReplay(text *bytes.Buffer, told *eventlog.Story, cause models.Cause, metric string, width int) error {
	fmt.Fprintf(text, "\n%s, most of it where %s:\none of %s such incidents a run\n", metric, cause.Words, result.Number(cause.Often))
	telling, found := explain.Tell(told, metric)
	if !found {
		_, err := fmt.Fprintln(text, "Nothing of the kind happened in it: that takes more hours, or more luck.")
		return err
	}
	return explain.Write(text, &telling, width)
}
