package unacked

// StopMayReorder reports whether requeueing what has been read so far, without reading on, can change the queue's order.
//
// A quorum queue delivers its requeued messages first, and puts a newly requeued one after them. If A, B and C were
// requeued earlier, reading only A therefore leaves B, C, A. A message that is not redelivered shows that all such
// messages have been read. A classic queue puts each message back in its place.
func StopMayReorder(quorum, latestRedelivered bool) bool { return quorum && latestRedelivered }
