package main

import (
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// warnIfRunCountChoosesModel warns of each scenario that would get another model with another number of runs.
func (s *session) warnIfRunCountChoosesModel(specs []*scenario.Spec, o *runOptions) {
	for _, spec := range specs {
		if !o.quiet && models.DependsOnRunCount(spec, o.modelName) {
			s.logf("note: %s gets the batch model for few runs and the flow model for many; "+
				"use --plane to keep one of them", spec.Name)
		}
	}
}

// chooseCommonModel sets the model for all scenarios of a comparison. stored is the model of a saved result, or "".
func (s *session) chooseCommonModel(specs []*scenario.Spec, stored string, o *compareOptions) {
	common := models.ChooseCommonModel(specs, o.modelName, stored)
	hasOtherModelAlone := func(spec *scenario.Spec) bool {
		model, _ := models.ChooseModel(spec, o.modelName) // The caller has reported any error.
		return model != common
	}
	if !o.quiet && (common == modelname.Flow || common == modelname.Batch) &&
		slices.ContainsFunc(specs, hasOtherModelAlone) {
		s.logf("note: using the %s model throughout, because part of the comparison uses it; --plane overrides this",
			common)
	}
	o.isModelAutomatic = o.modelName == modelname.Auto
	o.modelName = common
}
