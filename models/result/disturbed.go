package result

import "github.com/kafkasim/kafkasim/scenarios/diag"

// DisturbedMeasurementWarning returns the warning for a run on real Kafka that was affected by
// something outside the scenario, such as a late load generator. Repetitions are numbered from 1.
// The run stays in the results, and only this warning marks it.
func DisturbedMeasurementWarning(repetition int, reason string) diag.Warning {
	w := diag.MeasurementDisturbed.Warningf("repetition %d was disturbed: %s", repetition, reason)
	w.Number = repetition
	w.Detail = reason
	return w
}
