package years

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestCapOfOneTopicSparesTheOthers(t *testing.T) {
	t.Parallel()
	const rounding = 10 // The cap leaves one record for each kind of loss.
	scopes := []struct {
		labels                string
		generated, lost, want float64
	}{
		{"", 2000, 5300, 1300},
		{"{topic=a}", 1000, 5000, 1000},
		{"{topic=b}", 1000, 300, 300},
		{"{producer=p}", 2000, 5300, 1300},
	}
	var table metricTable
	for _, s := range scopes {
		for _, name := range append([]string{metricname.RecordsGenerated}, result.LostRecordMetricNames...) {
			table.addColumn(metricColumn{name + s.labels, aggregateSum, 0})
		}
	}
	run, lost := table.newValues(), table.newValues()
	for _, s := range scopes {
		run[table.indexOf(metricname.RecordsGenerated+s.labels)] = s.generated
		lost[table.indexOf(metricname.RecordsLostAcked+s.labels)] = s.lost
	}

	table.addWithinGenerated(run, lost)
	for _, s := range scopes {
		if got := run[table.indexOf(metricname.RecordsLostAcked+s.labels)]; !(s.want-rounding < got && got <= s.want) {
			t.Errorf("%q loses %g, want %g", s.labels, got, s.want)
		}
	}
}
