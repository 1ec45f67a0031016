package autoscale

import "strings"

// A Key is a configuration key that is specific to some kinds of autoscaler. Its default is that of
// the real system.
type Key struct {
	Name          string
	Type          ValueType
	Doc           string
	Default       string   // as written in a scenario file; "" if there is no default
	AllowedValues []string // choices of an EnumValue key
	OmitDefault   bool     // left out of the Spec at its default, so that older scenarios keep their hash
}

func newKey(name string, valueType ValueType, doc, defaultValue string, allowed ...string) Key {
	return Key{Name: name, Type: valueType, Doc: doc, Default: defaultValue, AllowedValues: allowed}
}

func omitDefault(k Key) Key {
	k.OmitDefault = true
	return k
}

// IsRequired reports whether a scenario must set the key.
func (k *Key) IsRequired() bool { return k.Default == "" && !k.OmitDefault }

// IsBehaviorKey reports whether the key belongs to the behavior block of a HorizontalPodAutoscaler.
func (k *Key) IsBehaviorKey() bool {
	return strings.HasPrefix(k.Name, "scale_up_") || strings.HasPrefix(k.Name, "scale_down_")
}

// A ValueType is the format of a configuration key's value.
type ValueType uint8

// Values of ValueType.
const (
	NumberValue ValueType = iota + 1
	IntValue
	PositiveIntValue // an integer above 0
	FractionValue
	DurationValue
	IntervalValue       // a duration of at least 1 ms
	MetricValue         // a value in the unit of the autoscaler's metric
	PositiveMetricValue // a value above 0 in the unit of the autoscaler's metric
	QuantityValue       // a Kubernetes quantity, such as 500m
	ToleranceValue      // a fraction or a Kubernetes quantity
	BoolValue
	EnumValue
)
