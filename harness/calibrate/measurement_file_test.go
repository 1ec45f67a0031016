package calibrate

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestNewerMeasurementWithUnknownKeyNamesItsFormat(t *testing.T) {
	t.Parallel()
	_, err := ReadMeasurement([]byte(`{"new_key": 1, "format": 99, "measured": {}}`))
	if want := diag.NewerFormatError("calibration", 99, fileFormat); err == nil || err.Error() != want.Error() {
		t.Errorf("got %v, want %v", err, want)
	}
}
