package autoscale

// pidKind describes a PID controller. Scenarios may configure it, but it is not implemented.
func pidKind() Kind {
	return Kind{
		Name: "pid", Metrics: SupportedMetricNames(), TargetKey: "target",
		Keys: []Key{
			newKey("target", MetricValue, "for one member, with the metric's unit", ""),
			newKey("kp", NumberValue, "gain of the relative error; 1", "1"),
			newKey("ki", NumberValue, "gain of its integral, in 1/s; 0", "0"),
			newKey("kd", NumberValue, "gain of its derivative, in s; 0", "0"),
			newKey("dead_band", FractionValue, "relative error that changes nothing; 10 %", "10 %"),
			newKey("cooldown", DurationValue, "after any change; 0 s", "0 s"),
		},
	}
}
