package framework

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

func easyNetQ() Framework { return Framework{Wrapper: "EasyNetQ wrapper", Unwrap: unwrapEasyNetQ} }

// unwrapEasyNetQ replaces EasyNetQ's error message with the message in it. Like a dead-lettering, it does not
// bring the expiration back.
func unwrapEasyNetQ(out *Content) error {
	var wrapper struct {
		Message         *string
		BasicProperties map[string]any
	}
	in := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(out.Body, []byte("\ufeff"))))
	in.UseNumber()
	if in.Decode(&wrapper) != nil || wrapper.Message == nil {
		return errors.New("it is not JSON with a Message")
	}
	body, err := easyNetQBody(*wrapper.Message)
	if err != nil {
		return err
	}
	properties := slices.DeleteFunc(encode.Properties(wrapper.BasicProperties), func(p wire.Property) bool { return p.Name == "expiration" })
	if i := slices.IndexFunc(properties, func(p wire.Property) bool { return p.Name == "headers" }); i >= 0 {
		if properties[i].Raw, err = easyNetQTable(member(wrapper.BasicProperties, "Headers")); err != nil {
			return err
		}
	}
	out.Body, out.Header = body, wire.AppendContentHeaderPayload(nil, uint64(len(body)), properties...)
	out.note("unwrap the message from EasyNetQ's error message")
	return nil
}

// easyNetQBody tells the two error serializers apart. The wrapper does not say which has written it.
func easyNetQBody(text string) ([]byte, error) {
	const longerThanAWord = 16
	decoded, err := base64.StdEncoding.Strict().DecodeString(text)
	switch isBase64 := err == nil && text != ""; {
	case isBase64 && json.Valid(decoded):
		return decoded, nil
	case strings.ContainsRune(text, utf8.RuneError) && !json.Valid([]byte(text)):
		return nil, errors.New("its body was binary, and the default error serializer has destroyed it")
	case !isBase64, json.Valid([]byte(text)):
		return []byte(text), nil
	case len(text) >= longerThanAWord && strings.ContainsAny(text, "+/="):
		return decoded, nil
	}
	return nil, errors.New("nothing tells whether its Message is text or base64")
}

// member also finds a name that a serializer's options have put into camel case.
func member(object map[string]any, name string) any {
	if v, ok := object[name]; ok {
		return v
	}
	return object[strings.ToLower(name[:1])+name[1:]]
}

func easyNetQTable(v any) (table []byte, err error) {
	members, ok := v.(map[string]any)
	if !ok {
		return nil, errUnknownForm
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if name == "$type" {
			continue
		}
		value, err := easyNetQValue(members[name])
		if err != nil || len(name) > 255 {
			return nil, fmt.Errorf("header %.255s: %w", name, errUnknownForm)
		}
		table = append(headeredit.AppendName(table, name), value...)
	}
	return headeredit.WithLength(table), nil
}

func easyNetQArray(v any) (array []byte, err error) {
	elements, ok := v.([]any)
	if !ok {
		return nil, errUnknownForm
	}
	for _, element := range elements {
		value, err := easyNetQValue(element)
		if err != nil {
			return nil, err
		}
		array = append(array, value...)
	}
	return headeredit.WithLength(array), nil
}

var errUnknownForm = errors.New("its form is not known")

// easyNetQValue returns a header value with its tag. EasyNetQ's default serializer writes {"Type": N, "Value": V}.
// Newtonsoft's writes plain JSON, with "$type" where that would be ambiguous.
func easyNetQValue(v any) ([]byte, error) {
	switch v := v.(type) {
	case nil:
		return []byte{'V'}, nil
	case bool:
		return typedValue('t', v)
	case string:
		return typedValue('S', v)
	case json.Number:
		for _, tag := range []byte("Il") {
			if value, err := typedValue(tag, v); err == nil {
				return value, nil
			}
		}
		return typedValue('d', v)
	case []any:
		return typedValue('A', v)
	case map[string]any:
		return easyNetQObject(v)
	}
	return nil, errUnknownForm
}

// base64Text is the tag of a .NET byte[], which the client reads from a longstr and writes as one.
const base64Text = '6'

func easyNetQObject(object map[string]any) ([]byte, error) {
	const tags = "VtBbsIilfdDTS" + string(base64Text) + "AFx" // by EasyNetQ's JsonHeaderType, from 1
	number, _ := member(object, "Type").(json.Number)
	n, _ := number.Int64()
	switch dotnet, _ := object["$type"].(string); {
	case dotnet == "" && len(object) == 2 && n >= 1 && n <= int64(len(tags)):
		return typedValue(tags[n-1], member(object, "Value"))
	case strings.HasPrefix(dotnet, "System.Byte[],"):
		return typedValue(base64Text, object["$value"])
	case strings.HasPrefix(dotnet, "RabbitMQ.Client.AmqpTimestamp,"):
		return typedValue('T', object["UnixTime"])
	case strings.HasPrefix(dotnet, "RabbitMQ.Client.BinaryTableValue,"):
		return typedValue('x', object["Bytes"])
	case strings.HasPrefix(dotnet, "System.Collections.Generic.Dictionary`"):
		return typedValue('F', object)
	case dotnet != "" && object["$values"] != nil:
		return typedValue('A', object["$values"])
	}
	return nil, errUnknownForm
}

func typedValue(tag byte, v any) (value []byte, err error) {
	text, isText := v.(string)
	switch tag {
	case 'V':
	case 'F':
		value, err = easyNetQTable(v)
	case 'A':
		value, err = easyNetQArray(v)
	case base64Text, 'x', 'S':
		value = []byte(text)
		if !isText {
			return nil, errUnknownForm
		}
		if tag != 'S' {
			value, err = base64.StdEncoding.DecodeString(text)
		}
		value = headeredit.WithLength(value)
		if tag == base64Text {
			tag = 'S'
		}
	default:
		value, err = headeredit.AppendValue(nil, fieldtable.RabbitMQ().Kind(tag), fmt.Sprint(v))
	}
	return append([]byte{tag}, value...), err
}
