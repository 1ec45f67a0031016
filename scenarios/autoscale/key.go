package autoscale

import "strings"

// A ConfigKey is a configuration key that only some kinds of autoscaler accept. Its default value
// is the same as in the real autoscaler that is modeled.
type ConfigKey struct {
	Name          string
	Type          ValueType
	Description   string
	Default       string   // default value in the syntax of a scenario file; "" if there is no default
	AllowedValues []string // valid values if the key's type is EnumValue
	// whether the key is optional, and is left out of the parsed scenario at its default value
	OmitDefault bool
}

// newConfigKey returns a key whose description ends with its default, if it has one.
func newConfigKey(name string, valueType ValueType, doc, defaultValue string, allowed ...string) ConfigKey {
	if defaultValue != "" {
		doc += " (default: " + defaultValue + ")"
	}
	return ConfigKey{Name: name, Type: valueType, Description: doc, Default: defaultValue, AllowedValues: allowed}
}

func withOmitDefault(k ConfigKey) ConfigKey {
	k.OmitDefault = true
	return k
}

// IsRequired reports whether a scenario must set the key.
func (k *ConfigKey) IsRequired() bool { return k.Default == "" && !k.OmitDefault }

// IsInHPABehaviorBlock reports whether the key belongs to the behavior block of a HorizontalPodAutoscaler.
func (k *ConfigKey) IsInHPABehaviorBlock() bool {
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
	IntervalValue           // a duration of at least 1 ms
	MetricUnitValue         // a value in the unit of the autoscaler's metric
	PositiveMetricUnitValue // a value above 0 in the unit of the autoscaler's metric
	KubernetesQuantityValue // a Kubernetes quantity, such as 500m
	ToleranceValue          // a fraction or a Kubernetes quantity
	BoolValue
	EnumValue
)
