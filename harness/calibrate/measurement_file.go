package calibrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

type measurementFile struct {
	Format                   int              `json:"format"`
	Revision                 int              `json:"revision"` // of the calibration scenario
	BackgroundCPUUtilization float64          `json:"busy"`
	Readings                 HardwareReadings `json:"direct"`
	// the measured result, in the JSON format that the measure command writes
	Result json.RawMessage `json:"measured"`
}

// WriteJSON writes the measurement as JSON in the format that ReadMeasurement reads. The output
// holds everything needed to fit a hardware profile.
func (m *Measurement) WriteJSON(w io.Writer) error {
	var set bytes.Buffer
	if err := m.Results.WriteJSON(&set); err != nil {
		return err
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(measurementFile{
		fileFormat, revisionOf(m.Spec), m.BackgroundCPUUtilization, m.HardwareReadings, set.Bytes(),
	})
}

// ReadMeasurement parses a measurement of the calibration scenario written by WriteJSON. It returns
// an error for any other content, including a measurement of an unknown version of the scenario.
func ReadMeasurement(text []byte) (Measurement, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	var k measurementFile
	err := decoder.Decode(&k) // It reads the known fields in any case.
	if newer := checkFormat(k.Format); newer != nil && len(k.Result) > 0 {
		return Measurement{}, newer
	}
	if err != nil || len(k.Result) == 0 {
		return Measurement{}, errors.New("this file was not written by calibrate --json")
	}
	set, err := result.Read(bytes.NewReader(k.Result))
	if err != nil {
		return Measurement{}, err
	}
	k.upgrade(set)
	spec := scenarioOfRevision(k.Revision)
	switch {
	case set.Scenario != HealthyScenario().Name || set.Origin != result.Measured:
		return Measurement{},
			fmt.Errorf("this is a %s result of %s, not a calibration measurement", set.Origin, set.Scenario)
	case spec == nil:
		return Measurement{},
			errors.New(
				"this was measured by a version of kafkasim with a different calibration scenario; calibrate again",
			)
	}
	return Measurement{
		Spec: spec, Results: set, HardwareReadings: k.Readings, BackgroundCPUUtilization: k.BackgroundCPUUtilization,
	}, nil
}
