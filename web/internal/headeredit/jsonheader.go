package headeredit

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// JSONHeader is a content header as the readable members of an export have it.
type JSONHeader struct{ Properties, Headers json.RawMessage }

// Describes reports whether j says the same as h.
func (j JSONHeader) Describes(h wire.ContentHeader, d *fieldtable.Dialect) bool {
	written, ok := decodeTree(j.Properties).(map[string]any)
	if !ok || !maps.EqualFunc(propertyTrees(h, propertyDialect(written, d)), written, sameValue) {
		return false
	}

	table, hasTable := h.HeaderTable()
	return sameTable(table, hasTable, j.Headers, d)
}

// Apply returns the content header that j describes. Values that were not edited keep their bytes from h.
func (j JSONHeader) Apply(h wire.ContentHeader, d *fieldtable.Dialect) ([]byte, error) {
	return j.encode(h, tableEditor{dialect: d})
}

// Restore returns the content header that j describes, where h is the side that was edited. It needs h only for values
// that JSON does not spell exactly, such as a NaN.
func (j JSONHeader) Restore(h wire.ContentHeader, d *fieldtable.Dialect) ([]byte, error) {
	return j.encode(h, tableEditor{dialect: d, bytesEdited: true})
}

func (j JSONHeader) encode(h wire.ContentHeader, editor tableEditor) ([]byte, error) {
	d := editor.dialect
	properties, err := editProperties(h, j.Properties, d)
	if err != nil {
		return nil, err
	}

	table, hasTable := h.HeaderTable()
	if !sameTable(table, hasTable, j.Headers, d) {
		if table, err = editor.edit(table, j.Headers); err != nil {
			return nil, err
		}
	}

	if table != nil {
		properties = append(properties, wire.Property{Name: "headers", Raw: table})
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...), nil
}

// HasProperties reports whether h has a property other than the headers.
func HasProperties(h wire.ContentHeader) bool { return len(propertyTrees(h, fieldtable.Lenient())) > 0 }

// propertyDialect is the dialect that the properties were written in. The first release wrote the timestamp property
// in seconds, also where the table's dialect has milliseconds.
func propertyDialect(written map[string]any, d *fieldtable.Dialect) *fieldtable.Dialect {
	if timestamp, _ := written["timestamp"].(map[string]any); timestamp["unit"] == fieldtable.Seconds.String() {
		return fieldtable.Lenient()
	}
	return d
}

// propertyTrees returns the properties other than the headers, as an export has them.
func propertyTrees(h wire.ContentHeader, d *fieldtable.Dialect) map[string]any {
	trees := map[string]any{}
	for p, err := range h.All() {
		if err != nil {
			break
		}
		if text, ok := p.Text(); ok {
			trees[p.Name] = textTree(text)
		} else if n, ok := p.Uint8(); ok {
			trees[p.Name] = json.Number(fmt.Sprint(n))
		} else if at, ok := p.Timestamp(); ok {
			trees[p.Name] = decodeTree(typedjson.AppendTimestamp(nil, fieldtable.Timestamp{Value: at, Unit: d.TimestampUnit()}))
		}
	}
	return trees
}

func editProperties(h wire.ContentHeader, member json.RawMessage, d *fieldtable.Dialect) (properties []wire.Property, err error) {
	written, ok := decodeTree(member).(map[string]any)
	if !ok {
		return nil, errors.New(`"properties" must be an object`)
	}
	d = propertyDialect(written, d)
	before := propertyTrees(h, d)
	for _, name := range slices.Sorted(maps.Keys(written)) {
		p, _ := h.Property(name)
		switch v := written[name]; {
		case wire.FlagOf(name) == 0 || name == "headers":
			return nil, fmt.Errorf("%.60q is not a property; use one of %s", name, strings.Join(slices.DeleteFunc(wire.PropertyNames(),
				func(name string) bool { return name == "headers" }), ", "))
		case v == nil:
			continue
		case sameValue(before[name], v):
		case wire.FormOf(name) == wire.FormOctet:
			p.Raw, err = numberBytes(fieldtable.KindUint8, numberText(v))
		case wire.FormOf(name) == wire.FormTimestamp:
			p.Raw, err = timestampBytes(v, before[name], d)
		default:
			if p.Raw, err = textBytes(v); len(p.Raw) > 255 {
				err = errors.New("it is limited to 255 bytes")
			}
		}
		if err != nil {
			return nil, fmt.Errorf("the property %s: %w", name, err)
		}
		properties = append(properties, wire.Property{Name: name, Raw: p.Raw})
	}
	return properties, nil
}
