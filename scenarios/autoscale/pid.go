package autoscale

// pidAutoscalerKind describes a PID controller. Scenarios may configure it, but it is not implemented.
var pidAutoscalerKind = Kind{
	Name: "pid", SupportedMetrics: SupportedMetricNames, TargetConfigKey: "target",
	ConfigKeys: []ConfigKey{
		newConfigKey("target", MetricUnitValue, "target value per consumer, in the metric's unit", ""),
		newConfigKey("kp", NumberValue, "gain of the relative error; 1", "1"),
		newConfigKey("ki", NumberValue, "gain of its integral, in 1/s; 0", "0"),
		newConfigKey("kd", NumberValue, "gain of its derivative, in s; 0", "0"),
		newConfigKey("dead_band", FractionValue, "relative error that changes nothing; 10 %", "10 %"),
		newConfigKey("cooldown", DurationValue, "after any change; 0 s", "0 s"),
	},
}
