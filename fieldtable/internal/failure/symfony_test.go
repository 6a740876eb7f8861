package failure

import "testing"

func TestSymfony(t *testing.T) {
	message{headers: []string{
		symfonyStamp + "SentToFailureTransportStamp", `[{"originalReceiverName":"async"}]`,
		symfonyStamp + "ErrorDetailsStamp", `[{"exceptionClass":"Old","exceptionMessage":"earlier"},` +
			`{"exceptionClass":"App\\Declined","exceptionCode":0,"exceptionMessage":"Card was declined"}]`,
		symfonyStamp + "RedeliveryStamp", `[{"retryCount":0,"redeliveredAt":"2026-12-01T11:00:00+01:00"}]`,
	}}.expect(t, `symfony|exception|async|||App\Declined|Card was declined|10:00:00|1`)
}
