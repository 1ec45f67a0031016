package kafkaconfig

import (
	"testing"
	"time"
)

func TestKafkaJS1HasNoRequestTimeout(t *testing.T) {
	t.Parallel()
	c, _ := DecodeProducerConfig(KafkaJS, KafkaJS.WithVersionDefaults(ProducerScope, LibraryVersion{1, 15}, nil), nil)
	if c.Library.ResponseTimeout < 24*time.Hour {
		t.Errorf("got %v", c.Library.ResponseTimeout)
	}
}
