package parse

import "github.com/kafkasim/kafkasim/scenarios/scenario"

type rawUser struct {
	name, manifestPath yamlValue[string]
	config             yamlValue[[]scenario.Setting]
}

func userDecoder(dst *yamlValue[rawUser]) decoder {
	return mapDecoder(dst, func(f *rawUser) mapSchema {
		return mapSchema{"a user", []mapField{
			{"name", "the name that producers and consumers refer to with user", nameDecoder(&f.name)},
			{
				"config",
				"the quotas that all of the user's clients share, " +
					"such as {producer_byte_rate: 10 MB/s} (default: none)",
				settingsDecoder(&f.config),
			},
			{
				"from",
				"a file with Strimzi KafkaUser resources, each of which becomes a user; " +
					"keys next to from override the file",
				stringDecoder(&f.manifestPath),
			},
		}}
	})
}
