package calibrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// kept is a measurement in a file.
type kept struct {
	Busy     float64         `json:"busy"`
	Direct   Direct          `json:"direct"`
	Measured json.RawMessage `json:"measured"` // a result, as measure writes it
}

// WriteJSON writes everything that a profile is fitted to: ReadMeasurement has it back.
func (m *Measurement) WriteJSON(w io.Writer) error {
	var set bytes.Buffer
	if err := m.Set.WriteJSON(&set); err != nil {
		return err
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(kept{m.Busy, m.Direct, set.Bytes()})
}

// ReadMeasurement reads what WriteJSON wrote of Healthy. It returns an error if it is
// something else, or of another version of that scenario.
func ReadMeasurement(text []byte) (Measurement, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	var k kept
	if err := decoder.Decode(&k); err != nil || len(k.Measured) == 0 {
		return Measurement{}, errors.New("this is not what calibrate --json writes")
	}
	set, err := result.Read(bytes.NewReader(k.Measured))
	if err != nil {
		return Measurement{}, err
	}
	spec := healthyAs(set.SpecSHA256)
	switch {
	case set.Scenario != Healthy().Name || set.Origin != result.Measured:
		return Measurement{}, fmt.Errorf("this is a %s result of %s and not what a calibration measured", set.Origin, set.Scenario)
	case spec == nil:
		return Measurement{}, errors.New("this was measured by another version of kafkasim, whose calibration had another scenario")
	}
	return Measurement{Spec: spec, Set: set, Direct: k.Direct, Busy: k.Busy}, nil
}
