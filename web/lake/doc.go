// Package lake keeps messages as Parquet files, which DuckDB, Spark, Trino and ClickHouse read, and
// reads what they write.
//
// A file has a row for each message, with the columns of [Columns]. What a person asks for is there
// as text; content_header and body are the octets as delivered, so that a message can be made again
// from its row.
//
// # Directories
//
// A [Keeper] writes the messages of a source below a directory that it locks. A checkpoint there
// says which messages are in finished files. With it a later run writes what a crash left only in
// the history, and skips what it reads again from a queue, a stream or a file.
//
// # Text
//
// Columns of text hold UTF-8, which every program can read. Octets that are no UTF-8 are written as
// "hex:…" with " (not UTF-8)" behind it, and so is the rare text that looks like that, so that each
// text stands for one sequence of octets.
//
// # Reading
//
// A file may hold anything. Reading needs five columns: received, exchange, routing_key,
// content_header and body; redelivered, body_size, method and redacted are read where they are.
// Without redacted, the column headers tells which headers were redacted. Others are not looked at.
// The library decodes the pages, after their headers have been checked: what they claim must not
// decide how much memory is taken. See https://parquet.apache.org/docs/file-format/ for the format.
package lake
