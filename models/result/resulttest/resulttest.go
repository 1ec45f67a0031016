// Package resulttest builds replications and result sets for the tests of packages that consume
// results.
package resulttest

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A RunBuilder builds one replication. Record counts default to 0, except records.generated, which
// defaults to the sum of the delivered, lost and in-flight records.
type RunBuilder struct {
	recordCountByName  map[string]float64
	metricObservations []result.Observation
	series             []result.Series
	warnings           []string
}

// NewRunBuilder returns a builder for a replication in which nothing happened.
func NewRunBuilder() *RunBuilder { return &RunBuilder{recordCountByName: map[string]float64{}} }

// WithRecordCount sets a record count. name omits the "records." prefix.
func (r *RunBuilder) WithRecordCount(name string, n float64) *RunBuilder {
	r.recordCountByName["records."+name] = n
	return r
}

// WithValue adds a count or a gauge. NaN means that nothing was observed.
func (r *RunBuilder) WithValue(name string, v float64) *RunBuilder {
	r.metricObservations = append(r.metricObservations, result.Observation{
		Name: name, Observed: !math.IsNaN(v), Value: v,
	})
	return r
}

// WithRatio adds an observation of a ratio metric.
func (r *RunBuilder) WithRatio(name string, numerator, denominator float64) *RunBuilder {
	r.metricObservations = append(r.metricObservations, result.Observation{
		Name: name, Observed: true, Numerator: numerator, Denominator: denominator,
	})
	return r
}

// WithDistribution adds a distribution metric with the given values; durations are in nanoseconds.
// Passing no values means that nothing was observed.
func (r *RunBuilder) WithDistribution(name string, values ...int64) *RunBuilder {
	s := new(stats.Sketch)
	for _, v := range values {
		s.Add(v, 1)
	}
	r.metricObservations = append(r.metricObservations, result.Observation{
		Name: name, Observed: len(values) > 0, Distribution: s,
	})
	return r
}

// WithSeries adds a time series.
func (r *RunBuilder) WithSeries(name string, values ...float64) *RunBuilder {
	r.series = append(r.series, result.Series{Name: name, Values: values})
	return r
}

// WithWarning adds a warning of a kind that no code inspects.
func (r *RunBuilder) WithWarning(text string) *RunBuilder {
	r.warnings = append(r.warnings, text)
	return r
}

// Build builds the replication with the given index.
func (r *RunBuilder) Build(index int) result.Replication {
	out := result.Replication{
		Index: index, Fingerprint: 0xfeed0000 + uint64(index), Series: r.series,
	}
	for _, text := range r.warnings {
		out.AddWarnings(diag.Unclassified.Warning(text))
	}
	generated := r.recordCountByName[metricname.RecordsDelivered] + r.recordCountByName[metricname.RecordsInFlightAtEnd]
	for _, name := range result.LostRecordMetricNames {
		generated += r.recordCountByName[name]
	}
	for _, name := range result.RecordCountMetricNames {
		v, isSet := r.recordCountByName[name]
		if name == metricname.RecordsGenerated && !isSet {
			v = generated
		}
		out.Observations = append(out.Observations, result.Observation{Name: name, Observed: true, Value: v})
	}
	out.Observations = append(out.Observations, r.metricObservations...)
	return out
}

// NewResultSet aggregates the runs, in order, into a result.Set. It fails the test if a run is rejected.
func NewResultSet(t *testing.T, header result.Header, runs ...*RunBuilder) *result.Set {
	t.Helper()
	b := result.NewBuilder(header)
	for i, r := range runs {
		if err := b.Add(r.Build(i)); err != nil {
			t.Fatal(err)
		}
	}
	return b.Build()
}

// NewExampleHeader returns a result header with example values and without sample times for time
// series.
func NewExampleHeader() result.Header {
	return result.Header{
		Version: "0.1.0", Origin: result.Simulated, Plane: modelname.Batch, Scenario: "leader-crash-acks-1",
		SpecSHA256: "9f2c4ab1d07e55c3a8b6e1f4d2903c7715ee8a04b3c9d6f1207a5b8c4e3d2f10", Seed: 1,
		Guarantees: []result.Guarantee{
			{
				Kind:     "copies",
				Subjects: []string{"playback → events"},
				Writes:   []result.Write{{Producer: "playback", Topic: "events"}},
				Level:    1,
				Words:    "a record may have 1 copy when it is acknowledged, and is lost with that broker",
				Settings: []string{"acks=1"},
			},
			{
				Kind:     "brokers.away",
				Subjects: []string{"playback → events"},
				Writes:   []result.Write{{Producer: "playback", Topic: "events"}},
				Level:    2,
				Words:    "writes go on while 2 brokers are away",
				Settings: []string{"acks=1", "replication_factor=3"},
			},
		},
	}
}
