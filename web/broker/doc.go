// Package broker reads an AMQP 0-9-1 broker into an archive and keeps reading: it dials, consumes,
// settles and reconnects.
//
// Deliveries never reach the AMQP client library. A [wire.Tap] takes them off the connection and a
// sink writes their bytes into the archive, so no header table is decoded and none can break the
// connection. The library does the rest of the protocol.
//
// # Files by job
//
// A file's prefix names its job. README.md lists the jobs.
//
// # Goroutines
//
//   - Consumer.Run connects, checks that reading is safe, subscribes, and reads the waiting messages. A queue's
//     temporary queue has a second one. Both hold delivered.storing while they write to the archive.
//   - The connection's reader, which amqp091-go starts, runs the [wire.Tap]. Without a history it owns the archive's
//     writer.
//   - recorder.run owns that writer and the write-ahead log if there is a history. The loop that History.keep starts
//     writes the segment files, and History.keepIndexed builds and merges the index files.
//   - settle sends acknowledgements, as in a drain.
//   - session.observe polls the queue's message count, and requests the next batch of a long queue.
//   - follower.watchStatistics asks the management API for the queue's statistics.
//   - The worker of leftover.Remover unbinds and deletes a temporary queue whose node has died.
//
// The Parquet writer, the watches and each websocket read the archive, each with a cursor of its own.
//
// # The order of locks
//
// To avoid deadlocks, goroutines take the locks of each line from left to right. The first line is
// that of cmd/headerglass/internal/supervisor, which starts the consumers.
//
//   - Supervisor.starting, Supervisor.mu, sources.Set.mu
//   - session.subscribing, tracker.mu, counters.settling
//   - follower.mu, tracker.mu, counters.settling
//   - delivered.storing, seen.mu
//   - delivered.storing, History.writing, archive.Pool.mu, an archive's mu
//
// # What each mode does to the queue
//
//   - Peek holds up to Window messages unacknowledged and gives them back with one
//     basic.nack(multiple, requeue), on exit and after Hold. Messages that come again are
//     recognised by their bytes and stored once. The order is kept. Before RabbitMQ 4.3 a quorum
//     queue counts every requeue, so peek refuses it unless told otherwise, reads it once, and
//     requeues by closing the channel.
//   - Drain acknowledges a message once it is stored: in the archive, or with a History on disk and
//     synced. If a message cannot be stored, drain gives back this one and all that came after it,
//     and acknowledges nothing until there is room again.
//   - Copy declares a server-named, exclusive, auto-delete queue of bounded length and binds it to
//     an exchange, or as another queue is bound. In a cluster with Khepri the queue is durable
//     instead, so that another connection can unbind it.
//   - Stream consumes from an offset and acknowledges for credit only.
//
// # Following a queue
//
// With Config.Adaptive nothing is held: arrivals come through a private queue, as copies or traces, and the backlog
// is read in passes that requeue at once (peek_pass.go, which also serves a Snapshot). Package internal/reading decides
// when, and follow.go names the files that carry it out.
//
// # The preflight check
//
// Before it subscribes or binds, a session gathers facts about the queue or exchange, each yes, no
// or unknown. One function without I/O then decides by a table of risks whether to proceed, warn or
// refuse. Only copy creates anything on the broker. The other declares are passive, or carry an
// invalid argument so that the broker's refusal reveals what exists.
//
// # Queues that count deliveries
//
// A quorum queue drops or dead-letters a message that it has taken back more often than its
// delivery limit. Peek reads such a queue only where the limit is known and at least 10, judges one
// message before its window opens, and stops at half of the limit. Drain begins with one message
// under way and widens with its acknowledgements.
//
// Some messages cannot be delivered by the broker itself: it ends the channel or the connection
// instead. After two losses without progress, peek and drain leave a queue that counts deliveries
// alone. On other queues they try again after minutes, and a stream is read on after that offset. A
// connection that ends after the first part of a message was lost to the network, and is opened
// again as after any loss; on a queue that counts deliveries at most five times without progress.
//
// # Once, and never lost
//
// When a drain's connection or broker breaks, the broker delivers again what was not acknowledged.
// Drain knows these messages by their octets and stores each once. If several stored messages have
// the same octets, drain cannot tell which of them came again. It then stores a copy too many
// rather than lose one. With a history all this holds over a restart of the process, too. Redacted
// messages are the exception: those that were under way may be stored twice.
//
// In one case drain removes a message without storing it. A broker that crashes delivers again even
// what was acknowledged. So for one minute after a break or a restart, drain treats a redelivered
// message whose octets equal those of exactly one stored message as that message. It may be another
// one, which some other consumer gave back.
package broker
