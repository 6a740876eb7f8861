package capture

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// maxShortString is the length of the longest name or text property that AMQP can carry, in bytes.
const maxShortString = 255

// propertyNamed returns the property that a dump's member, such as message_id or MessageId, stands for, or "".
func propertyNamed(member string) string {
	member = strings.ReplaceAll(member, "_", "")
	for _, name := range wire.PropertyNames() {
		if strings.EqualFold(strings.ReplaceAll(name, "_", ""), member) {
			return name
		}
	}
	return ""
}

// normalize gives each property the JSON type that encode.Properties reads, which would leave out any other without a
// word. Scripts and editors write "2" for 2, and 60000 for "60000". What no message can carry is refused, except for a timestamp.
func (m *dumped) normalize() error {
	if err := checkAddress([]byte(m.exchange), []byte(m.routingKey)); err != nil {
		return err
	}

	m.properties = maps.Clone(m.properties)
	for _, member := range slices.Sorted(maps.Keys(m.properties)) {
		name := propertyNamed(member)
		if name == "" || isUnset(m.properties[member]) {
			continue
		}
		if wire.FormOf(name) == wire.FormTimestamp {
			m.takeTimestamp(member)
			continue
		}

		value, err := normalized(wire.FormOf(name), m.properties[member])
		if err != nil {
			return fmt.Errorf("%s %w", member, err)
		}
		m.properties[member] = value
	}
	return nil
}

// checkAddress refuses what the archive would cut, so that the message would be published to another address.
func checkAddress(exchange, routingKey []byte) error {
	if len(exchange) > maxShortString {
		return fmt.Errorf("exchange must have at most %d bytes", maxShortString)
	}
	if len(routingKey) > maxShortString {
		return fmt.Errorf("routing_key must have at most %d bytes", maxShortString)
	}
	return nil
}

// isUnset knows that Erlang writes an empty object as [].
func isUnset(value any) bool {
	list, isList := value.([]any)
	return value == nil || value == "" || (isList && len(list) == 0)
}

// normalized returns an error that goes on from the property's name.
func normalized(form wire.Form, value any) (any, error) {
	text, isScalar := value.(string)
	if number, ok := value.(json.Number); ok {
		text, isScalar = number.String(), true
	}

	switch form {
	case wire.FormShortStr:
		if !isScalar || len(text) > maxShortString {
			return nil, fmt.Errorf("must be a string of at most %d bytes", maxShortString)
		}
		return text, nil
	case wire.FormOctet:
		return wholeNumber(text, math.MaxUint8, "a whole number from 0 to 255")
	default:
		if _, ok := value.(map[string]any); !ok {
			return nil, mustBe("an object")
		}
		return value, checkNames(value)
	}
}

func mustBe(form string) error { return fmt.Errorf("must be %s", form) }

// wholeNumber also reads 2.0 and 1.7e9, which is how some tools write every number.
func wholeNumber(text string, most int64, form string) (json.Number, error) {
	const largestExact = 1 << 53

	n, err := strconv.ParseInt(text, 10, 64)
	if f, notFloat := strconv.ParseFloat(text, 64); err != nil && notFloat == nil && f == math.Trunc(f) && math.Abs(f) <= largestExact {
		n, err = int64(f), nil
	}
	if err != nil || n < 0 || n > most {
		return "", mustBe(form)
	}
	return json.Number(strconv.FormatInt(n, 10)), nil
}

// checkNames looks at the names of tables at any depth.
func checkNames(value any) error {
	inner, _ := value.([]any)
	members, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if len(name) > maxShortString {
			return fmt.Errorf("has the name %.40q… of %d bytes, but a name can have at most %d", name, len(name), maxShortString)
		}
		inner = append(inner, members[name])
	}

	for _, v := range inner {
		if err := checkNames(v); err != nil {
			return err
		}
	}
	return nil
}

// unknownProperties returns a warning for each member of a dump's "properties" that AMQP does not define.
func unknownProperties(properties map[string]any) (warnings []string) {
	for _, member := range slices.Sorted(maps.Keys(properties)) {
		if propertyNamed(member) == "" {
			warnings = append(warnings, fmt.Sprintf("%.40q is no AMQP property, so it is left out; a header belongs into headers", member))
		}
	}
	return warnings
}
