package planpage

import "testing"

func TestLossThatIsTooRareToEstimateIsShownAsBound(t *testing.T) {
	t.Parallel()
	rows := durabilityRows([]SafetyOption{{Durability: &Durability{Nines: 9, IsLowerBound: true, LostRecords: 29.5}}})
	if got := rows[0][1]; got != "< 30" {
		t.Errorf("the lost records are %q", got)
	}
}
