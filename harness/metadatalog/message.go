package metadatalog

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// API keys of the metadata record types that this package decodes; other types are skipped. Each
// type is supported up to the newest version that Kafka 4.3 writes
// (metadata/src/main/resources/common/metadata/*.json). Kafka 4.0 to 4.2 write the same or older
// versions.
const (
	apiKeyRegisterBroker           = 0
	apiKeyUnregisterBroker         = 1
	apiKeyTopicRecord              = 2
	apiKeyPartitionRecord          = 3
	apiKeyPartitionChange          = 5
	apiKeyFenceBroker              = 7
	apiKeyUnfenceBroker            = 8
	apiKeyRemoveTopic              = 9
	apiKeyFeatureLevel             = 12
	apiKeyBrokerRegistrationChange = 17
	apiKeyClearELR                 = 28
)

// metadataRecordFrameVersion is the version of the envelope around every metadata record
// (AbstractApiMessageSerde.DEFAULT_FRAME_VERSION).
const metadataRecordFrameVersion = 1

// noLeaderChange is the leader value of a PartitionChangeRecord that leaves the leader unchanged
// (LeaderConstants.NO_LEADER_CHANGE).
const noLeaderChange int32 = -2

// decodeMetadataRecord decodes and applies one metadata record. The caller has set c.At and c.Offset.
func (d *decoder) decodeMetadataRecord(value []byte, c MetadataChange) error {
	r := newProtocolReader(value)
	frame := r.Uvarint()
	key := r.Uvarint()
	version := r.Uvarint()
	if !r.Ok() {
		return errors.New("it has no envelope")
	}
	if frame != metadataRecordFrameVersion {
		return fmt.Errorf("envelope version %d, not %d", frame, metadataRecordFrameVersion)
	}
	var err error
	switch key {
	case apiKeyTopicRecord:
		c.Kind = TopicCreated
		c.Topic = r.CompactString()
		c.TopicID = r.Uuid()
		d.topics[c.TopicID] = &topicState{name: c.Topic, partitions: map[int32]*PartitionRegistration{}}
		d.addChange(c)
	case apiKeyRemoveTopic:
		err = d.applyRemoveTopic(r, c)
	case apiKeyPartitionRecord:
		err = d.applyPartitionRecord(r, version, c)
	case apiKeyPartitionChange:
		err = d.applyPartitionChange(r, c)
	case apiKeyFeatureLevel:
		c.Kind = FeatureLevelSet
		c.Feature = r.CompactString()
		c.FeatureLevel = r.Int16()
		d.addChange(c)
	case apiKeyRegisterBroker:
		d.applyRegisterBroker(r, version, c)
	case apiKeyClearELR:
		d.clearELR(r.CompactString(), c)
	default:
		err = d.applyBrokerChange(key, r, c)
	}
	if err == nil && !r.Ok() {
		err = fmt.Errorf("a record of type %d and version %d cannot be read", key, version)
	}
	return err
}

func (d *decoder) applyRemoveTopic(r *protocolReader, c MetadataChange) error {
	c.Kind = TopicRemoved
	c.TopicID = r.Uuid()
	t, known := d.topics[c.TopicID]
	if !known {
		return fmt.Errorf("it removes an unknown topic: %x", c.TopicID)
	}
	c.Topic = t.name
	delete(d.topics, c.TopicID)
	d.addChange(c)
	return nil
}

func (d *decoder) applyPartitionRecord(r *protocolReader, version uint32, c MetadataChange) error {
	const recoveringTag, elrTag, lastKnownTag = 0, 1, 2
	c.Kind = PartitionRegistered
	c.Partition = r.Int32()
	c.TopicID = r.Uuid()
	s := &PartitionRegistration{
		Replicas:         r.compactInt32Array(),
		ISR:              r.compactInt32Array(),
		RemovingReplicas: r.compactInt32Array(),
		AddingReplicas:   r.compactInt32Array(),
		Leader:           r.Int32(),
	}
	s.LeaderEpoch = r.Int32()
	s.PartitionEpoch = r.Int32()
	if version >= 1 {
		for range r.CompactArrayLen() {
			r.Uuid() // skip the log directory ID of each replica
		}
	}
	r.readTaggedFields(func(tag uint32, field *protocolReader) {
		switch tag {
		case recoveringTag:
			s.IsLeaderRecovering = field.Int8() == 1
		case elrTag:
			s.ELR = field.compactInt32Array()
		case lastKnownTag:
			s.LastKnownELR = field.compactInt32Array()
		}
	})
	t, known := d.topics[c.TopicID]
	if !known {
		return fmt.Errorf("it registers a partition of an unknown topic: %x", c.TopicID)
	}
	t.partitions[c.Partition] = s
	c.Topic = t.name
	c.PartitionRegistration = *s
	d.addChange(c)
	return nil
}

// applyPartitionChange decodes a PartitionChangeRecord and merges it into the partition's
// registration (PartitionRegistration.merge). Each field that is present replaces the old value. A
// leader field increments the leader epoch even if the leader is unchanged, and every change
// increments the partition epoch.
func (d *decoder) applyPartitionChange(r *protocolReader, c MetadataChange) error {
	c.Kind = PartitionChanged
	c.Partition = r.Int32()
	c.TopicID = r.Uuid()
	t, known := d.topics[c.TopicID]
	if !known {
		return fmt.Errorf("it changes a partition of an unknown topic: %x", c.TopicID)
	}
	s, known := t.partitions[c.Partition]
	if !known {
		return fmt.Errorf("it changes an unknown partition: %s-%d", t.name, c.Partition)
	}
	before := *s
	r.readTaggedFields(func(tag uint32, field *protocolReader) { applyPartitionChangeField(s, tag, field) })
	s.PartitionEpoch++
	c.Topic = t.name
	c.PreviousRegistration = before
	c.PartitionRegistration = *s
	d.addChange(c)
	return nil
}

// applyPartitionChangeField applies one tagged field of a PartitionChangeRecord to s. Tag 8, the log directories,
// is ignored.
func applyPartitionChangeField(s *PartitionRegistration, tag uint32, field *protocolReader) {
	switch tag {
	case 0:
		replaceUnlessNull(&s.ISR, field)
	case 1:
		if leader := field.Int32(); leader != noLeaderChange {
			s.Leader = leader
			s.LeaderEpoch++
		}
	case 2:
		replaceUnlessNull(&s.Replicas, field)
	case 3:
		replaceUnlessNull(&s.RemovingReplicas, field)
	case 4:
		replaceUnlessNull(&s.AddingReplicas, field)
	case 5:
		if state := field.Int8(); state >= 0 {
			s.IsLeaderRecovering = state == 1
		}
	case 6:
		replaceUnlessNull(&s.ELR, field)
	case 7:
		replaceUnlessNull(&s.LastKnownELR, field)
	}
}

// replaceUnlessNull overwrites list with the field's value. A null field means no change.
func replaceUnlessNull(list *[]int32, field *protocolReader) {
	if ids := field.compactInt32Array(); ids != nil {
		*list = ids
	}
}

// clearELR clears the ELRs of a topic, or of all topics if name is "". Kafka does this when
// min.insync.replicas changes (TopicDelta.maybeClearElr).
func (d *decoder) clearELR(name string, c MetadataChange) {
	c.Kind = PartitionChanged
	byID := func(a, b TopicID) int { return bytes.Compare(a[:], b[:]) }
	for _, id := range slices.SortedFunc(maps.Keys(d.topics), byID) {
		t := d.topics[id]
		if name != "" && name != t.name {
			continue
		}
		for _, p := range slices.Sorted(maps.Keys(t.partitions)) {
			s := t.partitions[p]
			if len(s.ELR) == 0 && len(s.LastKnownELR) == 0 {
				continue
			}
			c.Topic = t.name
			c.TopicID = id
			c.Partition = p
			c.PreviousRegistration = *s
			s.ELR = nil
			s.LastKnownELR = nil
			s.PartitionEpoch++
			c.PartitionRegistration = *s
			d.addChange(c)
		}
	}
}

func (d *decoder) applyRegisterBroker(r *protocolReader, version uint32, c MetadataChange) {
	c.Kind = BrokerRegistered
	c.NodeID = r.Int32()
	if version >= 2 {
		r.Int8() // skip the IsMigratingZkBroker flag
	}
	r.Uuid() // skip the broker's incarnation ID
	c.BrokerEpoch = r.Int64()
	skip := func(uint32, *protocolReader) {}
	for range r.CompactArrayLen() { // Skip the broker's listener endpoints, which the decoder does not need.
		r.CompactString() // skip the listener name
		r.CompactString() // skip the listener's host
		r.Int16()         // skip the listener's port
		r.Int16()         // skip the listener's security protocol
		r.readTaggedFields(skip)
	}
	for range r.CompactArrayLen() { // Skip the list of features that the broker supports.
		r.CompactString()
		r.Int16()
		r.Int16()
		r.readTaggedFields(skip)
	}
	r.CompactNullableString() // skip the broker's rack
	c.Fenced = r.Bool()
	if version >= 1 {
		c.InControlledShutdown = r.Bool()
	}
	d.brokers[c.NodeID] = &BrokerState{
		Epoch: c.BrokerEpoch, Fenced: c.Fenced, InControlledShutdown: c.InControlledShutdown,
	}
	d.addChange(c)
}

// applyBrokerChange decodes and applies a record that changes a broker's registration. Records with
// other keys are skipped.
func (d *decoder) applyBrokerChange(key uint32, r *protocolReader, c MetadataChange) error {
	const fencedTag, stoppingTag = 0, 1
	fenced := int8(0)
	stopping := int8(0)
	switch key {
	case apiKeyUnregisterBroker, apiKeyFenceBroker, apiKeyUnfenceBroker, apiKeyBrokerRegistrationChange:
		c.NodeID = r.Int32()
		c.BrokerEpoch = r.Int64()
	default:
		return nil
	}
	b, known := d.brokers[c.NodeID]
	if !known {
		return fmt.Errorf("it changes an unknown broker: %d", c.NodeID)
	}
	switch key {
	case apiKeyUnregisterBroker:
		delete(d.brokers, c.NodeID)
		c.Kind = BrokerUnregistered
		d.addChange(c)
		return nil
	case apiKeyFenceBroker:
		fenced = 1
	case apiKeyUnfenceBroker:
		fenced = -1
	case apiKeyBrokerRegistrationChange:
		r.readTaggedFields(func(tag uint32, field *protocolReader) {
			switch tag {
			case fencedTag:
				fenced = field.Int8()
			case stoppingTag:
				stopping = field.Int8()
			}
		})
	}
	if stopping == 1 && !b.InControlledShutdown {
		b.InControlledShutdown = true
		stop := c
		stop.Kind = BrokerInControlledShutdown
		d.addChange(stop)
	}
	// In a fencing change, 1 fences the broker and -1 unfences it
	// (BrokerRegistrationFencingChange).
	switch {
	case fenced == 1 && !b.Fenced:
		b.Fenced = true
		c.Kind = BrokerFenced
		c.InControlledShutdown = b.InControlledShutdown
		d.addChange(c)
	case fenced == -1 && b.Fenced:
		b.Fenced = false
		c.Kind = BrokerUnfenced
		d.addChange(c)
	}
	return nil
}
