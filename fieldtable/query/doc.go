// Package query is the filter language of headerglass: selectors in the manner of
// JMS over AMQP 0-9-1 deliveries, answered from the encoded bytes.
//
// # Grammar
//
//	filter    = [ or ]
//	or        = and { OR and }
//	and       = not { AND not }
//	not       = NOT not | "(" or ")" | condition
//	condition = operand [ comparison right | tests
//	          | [ NOT ] IN "(" right { "," right } ")"
//	          | [ NOT ] BETWEEN right AND right ]
//	          | sum ( comparison sum | tests | [ NOT ] BETWEEN sum AND sum | [ NOT ] IN "(" sum { "," sum } ")" )
//	          | "(" or ")" IS [ NOT ] NULL
//	          | EXISTS "(" operand ")"
//	          | anywhere "(" value ")"
//	          | search "(" value [ "," text ] ")"
//	          | contains "(" operand "," value ")"
//	          | type "(" ( path | body ) ")" ( ( "=" | "<>" ) value | [ NOT ] IN "(" value … ")" )
//	          | duplicate "(" [ name ] ")"
//	          | malformed "(" [ "$body" ] ")"
//	          | instant "(" ( path | property | body ) ")" a comparison, BETWEEN or IN with times
//	          | length "(" ( path | body ) ")" comparison number
//	          | violates "(" ")"
//	          | TRUE | FALSE
//	tests     = [ NOT ] LIKE value [ ESCAPE text ] | [ NOT ] CONTAINS value | [ NOT ] MATCHES text
//	          | IS [ NOT ] NULL
//	comparison = "=" | "<>" | "<" | "<=" | ">" | ">=" ; also == and !=, and a colon for =
//	right     = value | sum
//	sum       = product { ( "+" | "-" ) product }
//	product   = signed { ( "*" | "/" | "%" ) signed }
//	signed    = [ "+" | "-" ] ( number | duration | text | TRUE | FALSE | operand | now "(" ")"
//	          | instant "(" operand ")" | "(" sum ")" )
//	now       = NOW | UTC
//	operand   = path | body | failure | property
//	path      = name { step }
//	step      = "." name | "[" index "]" | "[*]"
//	body      = "$body" { step }
//	failure   = "$failure." word
//	value     = number | word | quoted | text
//	name      = word | quoted | "[" any characters, ]] for a ] "]"
//
// A word is a run of letters, digits and -_.:$#@/. A quoted word stands in double
// quotes and may hold anything; \" \\ and \xNN (one byte) are its escapes. Text
// stands in single quotes, with two of them for one. A property is a word that
// begins with $, so a header whose name does is quoted, as are names that are
// keywords or numbers. Keywords, function and property names may be in any case.
// White space may hold comments: from -- and a space to the end of the line, and /* … */.
//
// On the right of a header or property, a word alone is a value. Everywhere else in a sum a word is
// a header's name, as it is on the right in parentheses or brackets; with a - before it, it is the
// opposite of that header. Since names may contain - and /, these operators need a space before them.
// What has a value on the left and a header on the right is turned round; BETWEEN and IN with sums
// are written as comparisons, CONTAINS is written with LIKE.
//
// In a path, the first name is bare or quoted, and a dot in a bare one belongs to
// it: "stamps".group is a field of the table stamps, stamps.group a header.
//
// $body alone is the body's text, decompressed. With steps it is a field of a JSON or MessagePack body, and there
// every dot is a step. $failure.reason, $failure.cause and the others are read from a failed
// message by the convention of its framework; [Help] lists them.
//
// # Values
//
//	value on the right   equals                                       is ordered against
//	number 5             any integer, float or decimal of that exact   the same, and timestamps in seconds
//	                     value, timestamps in seconds, and text that
//	                     reads as that number
//	word acme, "a b"     what is displayed as that word, of any type;  text, as bytes; timestamps, if it
//	                     timestamps, if it reads as a time             reads as a time
//	text 'acme'          text of these bytes; timestamps likewise      the same
//	true, false          booleans; text displayed so                   nothing
//	5L, 1.5f, 2d, 0xFF   what the number equals, and what is           as the number
//	                     displayed as that word; 0x of octets
//
// A number with leading zeros is decimal: 010 is 10. [Filter.Notes] says so, because it is octal in
// Java and C.
//
// Numbers are compared exactly, whatever their types, with one exception: a literal with a point or
// an exponent is first rounded to the width of the float that it is compared with, float32 for tag
// f and float64 for tag d. So a float equals the digits that are shown of it, as in price = 19.99.
// Digits alone are a whole number, which is exact: 9007199254740993 (2^53+1) equals no float.
// Only the very digits that a row shows for a large float equal it although they are rounded.
// NaN equals no number and has no order. A time is RFC 3339 text; without a zone
// it is UTC, and seconds or the time of day may be left out.
//
// A time may also be written as the pages show it, with or without quotes: 2026-12-01 15:00:00 UTC.
// Without a fraction, that form stands for the whole second. A zone abbreviation with several
// meanings, such as CST, makes a comparison with a timestamp unknown. A timestamp that is too large
// for its dialect's unit is read as milliseconds, microseconds or nanoseconds where it is compared
// with a time, and where it is in a sum or comparison with NOW().
//
// A byte array or char8 that is printable is its text. It also equals its hex digits, written as a
// word or after 0x. Any other byte array is displayed as its hex digits, and has no order.
//
// # Arrays and tables
//
// A comparison holds for an array if it holds for any element; nested arrays are flattened. For
// BETWEEN with two values, one element must be within both. <>, NOT IN, NOT BETWEEN, NOT LIKE and
// NOT MATCHES are the NOT of the positive test, so tags <> vip is yes only if no element is vip. An
// empty array and a void element are misses. A redacted element makes a miss unknown, and damage
// leaves it open. With [*] the whole condition is applied to each element instead.
//
// LIKE and CONTAINS look at the values of a table, at any depth, and not at its names. Any other
// comparison with a table is unknown. An array or a table also equals the whole text that a row
// shows for it, as in tags = "[vip, eu]".
//
// In a body, an array or object is first compared as its JSON text. Then an array matches by any
// element, and LIKE looks at an object's values. MATCHES sees only the JSON text.
//
// IS NULL, EXISTS, a name by itself and type() do not look inside a value. length() counts an
// array's elements, or the fields of a table or an object. [] is the empty array.
//
// # Arithmetic
//
// Whole numbers and decimals are calculated exactly: 17 / 4 is 4.25, as in Qpid and RabbitMQ; % has
// the sign of what is divided. With a float, both are floats of the wider of the two: a float32
// becomes the float64 that has the digits shown of it. Text counts if it reads as a number. Times
// are seconds, as NOW() is: the moment that the filter was read, or in [Matcher.MatchLive] the
// moment that the message is tested. UTC() is the same in milliseconds,
// as RabbitMQ's SQL filters have it, for JMSTimestamp and p.creation_time. What has no value, is no
// number, is divided by zero or goes beyond 1,000 digits is unknown.
//
// # Durations
//
// A duration is a bare word such as 90s, 2h, 1d12h or 30D, of at most 100 years. It takes the unit
// of the times in its sum, for which both sides of a comparison count as one sum. Timestamps,
// instant() and dates in single quotes are converted to that unit too. If the only times are
// timestamps of the message, the unit is theirs, and the result is open where they disagree.
// Anywhere else 30d is Java's number 30, and 2h is a name or a word. [Compile] refuses a time
// property that is compared with a duration alone, and a duration whose unit is unclear.
//
// # Names of other worlds
//
// JMSType, JMSPriority, JMSCorrelationID, JMSMessageID, JMSReplyTo, JMSTimestamp (ms),
// JMSDeliveryMode ('PERSISTENT' or 'NON_PERSISTENT'), JMSExpiration, JMSRedelivered, JMSXUserID and
// JMSXAppID mean the header of that name, and the property where a message has none. So do
// Artemis's AMQUserID, AMQPriority, AMQExpiration, AMQTimestamp and AMQDurable, and the sections of
// RabbitMQ's SQL filters: p.x and properties.x, h.x and header.x; a.x and application_properties.x
// mean the header x. In double quotes each is only a header's name. What AMQP 0-9-1 does not have,
// such as p.subject, is refused.
//
// # Logic
//
// A header by itself is no where it is a boolean that is false, and yes where it is anything else.
//
// anywhere looks for a text in the names and values of headers at any depth, the exchange, the
// routing key and the properties that are text. A value is what is displayed of it; octets are text
// too. Letters may be of either case, which they may not anywhere else.
//
// search finds a text as it is copied from a page: wherever anywhere looks, in numeric properties,
// in the exception and in the body, with MessagePack read as JSON. It ignores case, quotes and
// ellipses around the text, white space beside JSON's punctuation, and whether a character is
// written as an escape. Its second argument is a time: bodies received before it are not read.
//
// Conditions are yes, no or unknown, as in SQL. A comparison is unknown where its
// value is absent or void, and < and > are unknown for values that have no order;
// = and <> of different types are no and yes, except for tables. NOT of unknown is unknown. Of headers
// with the same name only the first counts (AMQP 0-9-1 specification, section
// 4.2.5.5). Under [*] a condition holds if it does for any element; IS NULL holds if
// no element is anything but void.
//
// Where a table is damaged before a header that is needed, conditions on it are
// open. If that leaves open whether the message matches, the verdict is Damaged: such
// messages are counted, not dropped.
//
// # Execution
//
// A compiled query knows the names it needs. It looks at delivery facts and
// properties first, then finds all names in one pass over the encoded table, which
// stops at the last of them. Nothing is decoded and nothing allocated per message.
// Where the reading is the archive's own, a Matcher first decides by the shape of a
// message, its list of names and types: once for each shape, without touching the
// message.
//
// Where a segment of the archive is sealed, what a filter, a facet or a histogram asks of one
// header or property is read once and kept as a column: see archive.Column. A condition is then
// decided once for each distinct value, or by the value's key where there are many, and a message
// is only looked at where its table is damaged, the value was removed, or is none that a column
// holds. There are no columns of $received, $seq and $delivery_tag, nor under [*]. Explain says
// what columns answered.
//
// # Bounds
//
// A filter has at most MaxSource bytes and MaxConditions conditions, nested at most MaxNesting
// deep; a list has at most 1,000 values, a path 32 steps, and a run of a LIKE pattern with _ in it
// 64 characters. It has at most 16 regular expressions of 256 bytes. LIKE takes one pass over the
// text. A Page stops at its time budget, a Count with its context, both between two messages.
//
// # Files
//
// A file's prefix names its job. README.md lists the jobs.
package query
