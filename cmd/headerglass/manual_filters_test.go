package main

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestManual_FilterExamplesCompile(t *testing.T) {
	for _, e := range filterExamples() {
		if _, err := query.Compile(e.Example); err != nil || strings.TrimSpace(e.Meaning) == "" {
			t.Errorf("%s: got %v and the meaning %q", e.Example, err, e.Meaning)
		}
	}
}

// typeNames has the names that the error for an unknown type offers.
func typeNames() string {
	_, err := query.Compile("type(a) = nothing")
	return inPage(err.Error(), `the types are ([^.]+)`)
}

func propertyNames() string {
	var names []string
	properties, _ := query.Complete(archive.Snapshot{}, "$", 1, 1000)
	for _, p := range properties {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}

type filterExample struct{ Example, Meaning string }

// filterExamples is the table of filters.md, the everyday ones first.
func filterExamples() []filterExample {
	return []filterExample{
		{`x-death`, `The message has this header, and its value is not the boolean false.`},
		{`NOT x-death`, `The header is absent, or is the boolean false.`},
		{`tenant = acme`, `The header tenant is acme. A value of any type matches if the page displays it as acme.`},
		{`tenant = "acme corp"`, `A value needs double quotes if it has characters other than letters, digits and -_.:$#@/`},
		{`tenant = 'acme'`, `The value is the string acme. A text in single quotes never matches a number or a boolean.`},
		{`retries = 3`, `The value is 3, as a number of any type or as a string.`},
		{`retries > 2.5 AND tenant <> acme`, `retries is greater than 2.5, and tenant is not acme.`},
		{`(a OR b) AND NOT c`, `Parentheses group conditions. Without them, AND binds tighter than OR.`},
		{`retries BETWEEN 1 AND 5`, `The range includes both 1 and 5.`},
		{`tenant IN (acme, 'beta', 7)`, `The header equals one of these values.`},
		{`task LIKE 'shop.%.send_'`, `% stands for any number of characters, and _ for exactly one.`},
		{`task LIKE '100!%' ESCAPE '!'`, `Matches the text 100%. Here, ! turns the following % or _ into an ordinary character.`},
		{`tags = vip`, `The array tags has the element vip. tags <> vip selects the arrays that do not have it.`},
		{`x-death CONTAINS expired`, `CONTAINS and LIKE look at every value inside an array or a table.`},
		{`tenant CONTAINS acme`, `The value contains acme. You can also write contains(tenant, acme).`},
		{`tenant: acme`, `A colon means the same as an equals sign.`},
		{
			`search('order not found')`,
			`Finds the text in headers, properties or the body, as the search box does. It ignores case.`,
		},
		{
			`anywhere('acme')`,
			`Finds the text in header names, header values or text properties, but not in the body. It ignores case.`,
		},
		{`eta IS NULL`, `The header is absent or has the type void. IS NOT NULL is the opposite.`},
		{`EXISTS(eta)`, `The header is present, even if it is void or false.`},
		{`x-death[0].reason = rejected`, `Tests the field reason in the first element of the array x-death.`},
		{`x-death[*].reason = expired`, `At least one element of the array has this reason.`},
		{
			`"stamps".group`,
			`Tests the field "group" inside the header "stamps". Without the quotes, stamps.group is the name of one header.`,
		},
		{`"and" = 5`, `A header name needs double quotes if it is a keyword, is a number, or starts with $.`},
		{`"caf\xe9" = x`, `In double quotes, \xNN stands for one byte. Use it for a name or value that is not UTF-8.`},
		{`on = true`, `The header named "on" is the boolean true, or the string true.`},
		{`tenant MATCHES '^acme-[0-9]+$'`, `The value contains a match of this regular expression, in the RE2 syntax of Go.`},
		{
			`price * 2 >= total`,
			`Calculates with the headers price and total. Put spaces around the operators + - * / and %.`,
		},
		{`retries > (limit)`, `Compares two headers. Without the parentheses, retries would be compared with the string 'limit'.`},
		{`5 < retries`, `The value can come before the header.`},
		{`$sent > NOW() - 2h`, `The message was published in the last 2 hours. A duration has the unit d, h, m, s or ms.`},
		{`n = 0xFF OR n = 5L OR n = 1.5f`, `You can write hexadecimal, long and float numbers as in Java.`},
		{`JMSPriority > 4`, `Tests the property $priority, unless the message has a header named JMSPriority.`},
		{`tenant = acme /* the first */ -- of all`, `Comments in either form are ignored.`},
		{
			`sent > '2026-01-31T18:00:00Z'`,
			`The timestamp in the header "sent" is after this time. The default time zone is UTC.`,
		},
		{`sent > 2026-01-31 18:00:00 UTC`, `You can also write a time as the page shows it.`},
		{`type(retries) = S`, `The header has this one-letter type tag on the wire. S is the tag of a long string.`},
		{
			`type(retries) <> int32`,
			`The header is not an int32. The type names are: ` + typeNames() +
				`. The last five are JSON types, which match the corresponding AMQP types. For example, string matches longstr and shortstr.`,
		},
		{`duplicate(tenant)`, `The header occurs more than once. Comparisons use its first occurrence.`},
		{`duplicate()`, `At least one header occurs more than once.`},
		{`malformed()`, `The header table or another property is damaged.`},
		{`malformed($body)`, `The content type declares JSON or XML, but the body cannot be parsed.`},
		{`malformed($body.id)`, `The field cannot be read because the body is not JSON, whatever the content type.`},
		{
			`instant(sent) > '2026-01-31T18:00:00Z'`,
			`Converts the string in the header "sent" to a time. Without instant(), a string is compared as text.`,
		},
		{`length(tenant) > 60`, `The string has more than 60 characters.`},
		{`length($body.items) = 0`, `The array has no elements. length() also counts the fields of a table or an object.`},
		{`violates()`, `The headers do not fit the schema in the file that --contract names.`},
		{`$failure.reason = rejected`, `The message failed because a consumer rejected it.`},
		{`$routing_key LIKE 'acme.%'`, `A name with $ is a property or another detail of the message: ` + propertyNames()},
		{
			`$received > '2026-01-31' AND $size > 1000`,
			`The message was received after 00:00 UTC on this date, and its body has over 1,000 bytes.`,
		},
		{`$body LIKE '%acme%'`, `The body contains acme. A compressed body is unpacked first.`},
		{`$body.items[*].sku = 'A-4711'`, `At least one element of the JSON body's "items" array has this "sku".`},
		{`$redelivered`, `The message has the redelivered flag.`},
		{`$message_id`, `The message has the property message_id.`},
	}
}
