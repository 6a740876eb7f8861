// Package history keeps messages on disk: a message may be acknowledged to the broker without being
// lost, and what left memory is still shown.
//
// A [History] is a folder with a log and sealed files. [History.Append] writes messages to the log
// and returns when they are synced: after a crash of the process or the machine each of them is
// there, whole. They are then put into an archive, whose shelf the history is. What the archive
// seals becomes a sealed file, and the log makes way ([History.Pace]). When the archive needs the
// memory, it fetches what is looked at ([History.Fetch]). [History.Load] does the same for what an
// earlier process has left, and reads the indexes of sealed files only.
//
// # Files
//
// All checksums are CRC-32C, the numbers of the log little-endian. The file "lock" is locked while
// the history is open, the file "history" holds a header alone. Other files are named after the
// number of their first message: 20 digits, and ".log" or ".seg". Numbers begin at 1 and go up by
// one a message, so what is missing can be counted. An archive gives messages the same numbers.
// A log file that was cut off in its first message keeps its name. The next file then begins one
// number later, and its header says that one was passed over.
//
//	header   "hglass\r\n", format uint32 1, passed uint32, number of the first message uint64,
//	         the history's key 32 octets, 4 octets 0, checksum uint32
//	frame    number uint64, length uint64, kind uint32, checksum uint32, payload, checksum uint32
//
// A log file is a header and then frames. A frame's checksums begin with the key and the number of
// the file's first message, and the second with the first, so nothing that a publisher writes into
// a message passes for a frame. Kind 1 is a message, see [Record]; 2 says that the history was
// opened, 3 that it was closed in good order, both with the next message's number and nothing in
// them.
//
// A sealed file is a header, blocks that are compressed with zstd, each with a checksum, and an
// index of them that is there twice. There are blocks of the archive's records of some 256 KiB, one
// of what it knows of each message, one of the messages' prints, those of what bodies have behind
// the part that the archive keeps, and two of each column: its values, and which message has which.
// With columns most questions are answered without the records. Without Config.Index, every 64th
// file also tells which values are in the columns of the 63 before it, so that one value is looked
// for in few files.
//
// # Indexes
//
// With Config.Index, a goroutine gives each sealed file an index of its words and summaries (see
// query.BuildIndex), and merges those of neighbours, so that a question reads few files. An index file ends
// in ".idx". It counts toward the bound, and it can be deleted at any time.
//
// # Damage
//
// What does not match its checksum is never shown. A [Damage] says in which file and block, where,
// and which messages are lost; what follows stays readable. What was cut off by the end of the
// process was never acknowledged and comes again. A sealed file that was being written then is
// written again from the log.
//
// # Bounds
//
// The files grow to at most Config.MaxBytes together. At the bound Append takes no more
// ([ErrFull]), since whatever made room would be gone for good, or drops the oldest files where
// Config.DropOldest says so. Files whose messages are all older than Config.MaxAge go. The body of
// a message above a mebibyte goes to a file of its own as it arrives, and is copied into the log
// when it is whole; such files are beside the bound. What a sealed file takes for a moment beside
// the log that it takes the place of is within the bound; therefore a message may have a quarter of
// the bound ([ErrTooLarge]).
//
// Histories with one Config.Budget share the bound. Every deletion is logged. A deleted file that
// another program holds is beside the bound until it can be removed; see leftoverDisk.
//
// # The manifest
//
// With a Config.Source, "manifest.json" records the origin and the dialect, and for each run of
// messages the mode, the redaction and the age limit. It decides which messages a later start may
// delete, and which it must check before it shows them redacted. Messages that it does not describe
// count as drained, with no age limit and an unknown redaction. Files named "state-*" belong to
// [History.SaveState].
//
// A stream and a relay read such messages once, and lift that protection if every
// one shows that no drain stored it.
//
// # Other versions
//
// A history with any file of a newer format is refused, and not changed. The spool of release
// e44430a is read by [View] and migrated by [History.Load]; see [Spool].
//
// # What is kept
//
// Everything that arrived: the content header as delivered and the whole body, whatever an archive
// keeps of it, except what redaction removes before anything is written. The folder and the files
// are open to their owner only, and must be that. Nothing is encrypted.
package history
