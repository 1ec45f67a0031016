package result

import "testing"

func TestAckModesRecognizeALibrarysOwnNames(t *testing.T) {
	t.Parallel()
	set := new(Set)
	set.Guarantees = []Guarantee{{Kind: "copies", Settings: []string{"RequiredAcks=RequireNone"}}}
	if withAcks, withoutAcks := set.ProducerAckModes(); withAcks || !withoutAcks {
		t.Errorf("with acks: %t, without acks: %t", withAcks, withoutAcks)
	}
}
